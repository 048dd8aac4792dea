using System.Globalization;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Benchmarks;

/// <summary>How much memory a user takes in one process, beside k6.</summary>
/// <remarks>Each user makes one request, and then thinks until the end. It keeps its connection if the limit
/// on open files allows that for all users. The figure is the peak of the process, less that with one
/// user.</remarks>
internal sealed class GeneratorMemory(OwnGenerator own, Nginx nginx, string directory, Goals goals)
{
    public const string Case = "memory";

    private const int OtherFiles = 1000;
    private const int UsersInSecond = 5000;
    private const int SecondsAfterRamp = 3;
    private const int ThinkSeconds = 600;

    // k6 has no ramp here, and the kernel delays connections that a listener cannot queue.
    private const int SecondsForK6 = 20;
    private const long BytesOfUserMax = 50 * 1024;

    private readonly List<(string Goal, bool IsMet)> _bounds = [];

    public void Run()
    {
        MarkdownTable.Begin("Users", "Connections", "Ours, MiB", "KiB each", "k6, MiB", "KiB each");
        var (ownBase, k6Base) = (Ours(1, ""), K6(1, ""));
        var k6Each = 0.0;
        foreach (var users in (int[])[10_000, 100_000])
        {
            var areKept = users + OtherFiles <= KernelAccount.OpenFilesMax;
            var path = areKept ? "" : "close";
            var ours = Ours(users, path);
            var each = (double)(ours - ownBase) / users;
            _bounds.Add(($"each of {users} users takes at most {BytesOfUserMax} B", each <= BytesOfUserMax));
            // k6 gets at most half of the free memory, so that the kernel never has to kill something.
            var fits = k6Each * users < (KernelAccount.AvailableMebibytes << 20) / 2;
            var k6 = fits ? K6(users, path) : (long?)null;
            k6Each = fits ? (double)(k6!.Value - k6Base) / users : k6Each;
            var needed = $"not run: needs about {(long)(k6Each * users) >> 30} GiB";
            MarkdownTable.Row(
                $"{users:N0}", $"{(areKept ? "kept" : "closed")}", $"{ours >> 20:N0}", $"{each / 1024:N1}",
                $"{(object?)(k6 >> 20) ?? needed:N0}", $"{(fits ? k6Each / 1024 : (double?)null):N1}");
        }

        Console.WriteLine(
            $"\nWith one user: ours {ownBase >> 20} MiB, k6 {k6Base >> 20} MiB. A process may open "
            + $"{KernelAccount.OpenFilesMax} files (ulimit -Hn); with more users, connections are closed.");
        foreach (var (goal, isMet) in _bounds) goals.Bound(goal, isMet);
    }

    private long Ours(int users, string path)
    {
        var ramp = Math.Max(1, users / UsersInSecond);
        var workflow = OwnGenerator.WithSteps(
            OwnGenerator.Users(nginx.Plain, users, ramp + SecondsAfterRamp),
            $$"""
            { "variables": { "n": { "random": [1, {{Nginx.Addresses}}] } },
              "steps": [{ "url": "{{nginx.PlainAt("${n}")}}{{path}}", "think": {{ThinkSeconds}} }] }
            """);
        var (load, peak) = Peak(place => own.Run(place, workflow with { Ramp = Duration.FromSeconds(ramp) }));
        _bounds.Add((
            $"nginx got one request for each of our users: {load.Served} of {users}",
            load.IsCountedRight && load.Served == users));
        return peak;
    }

    private long K6(int users, string path)
    {
        var url = nginx.PlainAt($"${{1 + __VU % {Nginx.Addresses}}}") + path;
        var seconds = users == 1 ? 1 : SecondsForK6 + (users / UsersInSecond);
        var (load, peak) = Peak(place => OtherGenerators.K6(
            place, url, users, seconds, Path.Combine(directory, "k6.js"), ThinkSeconds));
        if (load.Served != users)
            Console.Error.WriteLine($"nginx got only {load.Served} requests from {users} users of k6");
        return peak;
    }

    private (ServedLoad Load, long Bytes) Peak(Func<Launcher, LoadFigures> generate)
    {
        var idFile = Path.Combine(directory, "id");
        File.WriteAllText(idFile, "");
        var load = Task.Run(() => nginx.Serve(() => generate(Launcher.OfGenerator.WritingIdTo(idFile))));
        var peak = 0L;
        while (!load.Wait(TimeSpan.FromMilliseconds(50)))
        {
            if (int.TryParse(File.ReadAllText(idFile), CultureInfo.InvariantCulture, out var id))
                peak = Math.Max(peak, KernelAccount.PeakBytes(id) ?? 0);
        }

        return (load.Result, peak);
    }
}
