namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>What the nodes do, as texts to read. <c>UPDATE_TRANSCRIPTS=1</c> writes them anew.</summary>
public sealed class TranscriptTests
{
    private static readonly bool Updates = Environment.GetEnvironmentVariable("UPDATE_TRANSCRIPTS") == "1";
    internal static readonly string Root = FindRoot();
    private static readonly string Folder = Path.Combine(Root, "tests", "sim", "Transcripts");

    internal static readonly IReadOnlyList<Scenario> All =
        [.. JobScenarios.All, .. WorkloadScenarios.All, .. KeyScenarios.All, .. FaultScenarios.All];

    public static TheoryData<string> Names => [.. All.Select(scenario => scenario.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void Nodes_do_what_the_transcript_says(string name)
    {
        var file = Path.Combine(Folder, $"{name}.txt");
        var now = Transcript.Of(All.Single(scenario => scenario.Name == name));
        if (Updates) File.WriteAllText(file, now);

        Assert.True(File.Exists(file), $"{file} is missing; UPDATE_TRANSCRIPTS=1 writes it");
        if (FirstDifference(File.ReadAllText(file), now) is { } difference)
            Assert.Fail($"{file}:{difference}\nIf that is right, UPDATE_TRANSCRIPTS=1 writes it anew.");
    }

    [Fact]
    public void Every_transcript_has_its_scenario() => Assert.Empty(
        Directory.GetFiles(Folder, "*.txt").Select(Path.GetFileNameWithoutExtension)
            .Except(All.Select(scenario => scenario.Name)));

    private static string? FirstDifference(string before, string now)
    {
        if (before == now) return null;
        var (old, current) = (before.Split('\n'), now.Split('\n'));
        var line = old.Zip(current).TakeWhile(pair => pair.First == pair.Second).Count();
        return $"{line + 1}\n"
            + $"  was: {old.ElementAtOrDefault(line)}\n"
            + $"  is:  {current.ElementAtOrDefault(line)}";
    }

    private static string FindRoot()
    {
        var root = AppContext.BaseDirectory;
        while (!File.Exists(Path.Combine(root, "Hyperscale.Det.sln"))) root = Path.GetDirectoryName(root)!;
        return root;
    }
}
