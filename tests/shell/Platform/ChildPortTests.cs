using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Tests.Shell.Platform;

/// <summary>What a worker relies on, whichever way it starts processes.</summary>
[NeedsLinux]
public sealed class ChildPortTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public static TheoryData<string> Names => Platforms.Names;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [MemberData(nameof(Names))]
    public void A_process_that_stood_still_gets_the_latest_order_of_each_kind(string platform)
    {
        // Many times what a pipe holds.
        const int Renewals = 50_000;
        var (wake, read) = (Path.Combine(_folder, "wake"), Path.Combine(_folder, "read"));
        using var child = Platforms.ChildrenOf(platform).StartWorkload(
            ["sh", "-c", $"until [ -e {wake} ]; do sleep 0.05; done; exec cat > {read}"],
            [$"PATH={Environment.GetEnvironmentVariable("PATH")}"]);
        using var output = child.Output;
        try
        {
            child.Order("first"u8.ToArray());
            for (var end = 1; end <= Renewals; end++) child.Tell(WorkloadControl.LeaseUntil(end));
            child.Tell([WorkloadControl.Terminate]);
            File.WriteAllText(wake, "");

            byte[] last = [.. WorkloadControl.LeaseUntil(Renewals), WorkloadControl.Terminate];
            Assert.True(SpinWait.SpinUntil(
                () => File.Exists(read) && File.ReadAllBytes(read).AsSpan().EndsWith(last), 30_000));
            Assert.True(File.ReadAllBytes(read).AsSpan().StartsWith("first"u8));
        }
        finally
        {
            child.Kill();
            child.AwaitEnd();
            child.Reap();
        }
    }
}
