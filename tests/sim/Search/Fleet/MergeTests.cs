using CsCheck;
using Hyperscale.Det.Sim.Search.Fleet;
using Hyperscale.Det.Sim.Search.Profiles;

namespace Hyperscale.Det.Tests.Sim.Search.Fleet;

public sealed class MergeTests : IDisposable
{
    private static readonly FailedSeed Failure = new(3, "liveness", "a job never ends", "replay --seed 3");

    private readonly string _folder = Directory.CreateTempSubdirectory("results").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void All_shards_make_a_whole_run_and_any_missing_one_is_named() =>
        Gen.Select(Gen.Int[2, 9], Gen.Int[9, 99], Gen.Int[0, 99], Gen.Bool).Sample((shards, count, n, top) =>
        {
            var planned = SeedRange.Of(top ? ulong.MaxValue - (ulong)count + 1 : 0, count)!;
            var files = Enumerable.Range(0, shards).Select(i => Of(planned.Shard(i, shards), planned))
                .ToList();
            Assert.Empty(Merge(files).Problems());

            files.RemoveAt(n % shards);
            Assert.StartsWith(
                $"smoke: seeds {planned.Shard(n % shards, shards)} are missing",
                Assert.Single(Merge(files).Problems()), StringComparison.Ordinal);
        });

    [Fact]
    public void Overlaps_are_named_and_a_failure_in_them_is_listed_once()
    {
        var merged = Merge([Of(new(8, 12)), Of(new(1, 9)), Of(new(2, 4))]);

        Assert.Equal(
            ["smoke: seeds 2 to 4 are in both f1 and f2", "smoke: seeds 8 to 9 are in both f1 and f0"],
            merged.Problems());
        Assert.Equal([Failure], merged.Failures);
    }

    [Theory]
    [InlineData(25, 0, true)]
    [InlineData(25, 1, false)]
    [InlineData(24, 0, false)]
    public void Fifty_seeds_that_never_meet_their_subject_fail(ulong each, long upgraded, bool fails)
    {
        var merged = Merge([OfUpgrade(new(1, each), 0), OfUpgrade(new(each + 1, 2 * each), upgraded)]);

        Assert.Equal(fails, merged.HasFailed);
        Assert.Equal(
            fails ? ["upgrade: no seed met NodeUpgraded, which this profile must test"] : [],
            merged.MissedSubjects);

        static ResultFile OfUpgrade(SeedRange seeds, long count) => ResultFile.OfThisBuild(
            [
                new BatchResult(
                    "upgrade", seeds, seeds, 1, [], new Dictionary<string, long>(),
                    new Dictionary<string, long> { ["NodeUpgraded"] = count, ["TornTailCut"] = 0 }),
            ],
            mutant: null);
    }

    [Fact]
    public void Each_subject_is_something_that_its_profile_counts() => Assert.All(AllProfiles.List, profile =>
    {
        var tally = profile.NewTally();

        Assert.NotEmpty(profile.Subject);
        Assert.Empty(profile.Subject.Except(tally.Faults.Keys).Except(tally.Situations.Keys));
    });

    [Fact]
    public void Different_commits_are_no_whole_run() => Assert.Contains(
        "f0 is from 1+abc; f1 is from 1+def",
        Assert.Single(Merge([Of(new(1, 2)), Of(new(3, 4)) with { Build = "1+def" }]).Problems()),
        StringComparison.Ordinal);

    [Fact]
    public void A_damaged_file_is_refused_with_a_reason_or_can_be_merged()
    {
        var words = Of(new(1, 9)).Write().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string[] junk = ["", "null", "null,", "null,{", "0", "-1,", "[", $"{ulong.MaxValue}"];

        Gen.Select(Gen.Int[0, words.Length - 1], Gen.Int[0, junk.Length - 1]).Sample(
            (at, word) =>
            {
                var text = string.Concat(words.Select((own, i) => i == at ? junk[word] : own));
                var file = ResultFile.Read(text, out var fault);
                Assert.Equal(file is null, fault.Length > 0);
                if (file is not null) Assert.NotEmpty(Merge([file, file]).Problems().ToList());
            },
            iter: 2000);
    }

    [Fact]
    public async Task Merge_shows_failures_and_coverage_although_a_run_did_not_finish()
    {
        var (exitCode, output) = await SimCall.Run(
            "merge", Save("a", Of(new(1, 4)).Write()), Save("b", ""), Save("c", Of(new(5, 9)).Write()));

        Assert.Equal(1, exitCode);
        string[] lines = [Failure.Replay, "rarest: Crash 4", "b: it has no results"];
        Assert.All(lines, line => Assert.Contains(line, output, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_results_of_a_run_are_whole_unless_more_seeds_are_expected()
    {
        var file = Path.Combine(_folder, "new", "run.json");
        await SimCall.Run("run", "--seeds", "1", "--twice-every", "0", "--results", file);

        var whole = await SimCall.Run("merge", file);
        var part = await SimCall.Run("merge", file, "--seeds", "5");

        Assert.Equal((0, 2), (whole.ExitCode, part.ExitCode));
        Assert.Contains("run --profile smoke --from 2 --seeds 4", part.Output, StringComparison.Ordinal);
    }

    [Fact(Explicit = true)]
    public async Task A_shard_of_a_night_runs_its_own_seeds_and_names_those_of_the_others()
    {
        var file = Path.Combine(_folder, "night.json");

        var night = await SimCall.Run(
            "nightly", "--night", "7", "--seeds", "3", "--shards", "3", "--shard", "2", "--results", file);
        var merge = await SimCall.Run("merge", file);

        Assert.Equal((0, 2), (night.ExitCode, merge.ExitCode));
        Assert.Contains("swarm: seeds 700000000 to 700000001 are", merge.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nightly --shards 4 --shard 4", "--shard is 0 to 3")]
    [InlineData("nightly --shards 4 --seeds 3", "--shards is 1 to 3")]
    [InlineData("nightly --night today", "--night is 0 to")]
    [InlineData("run --seeds many", "--seeds is 'many'; use a whole number")]
    [InlineData("merge a.json --seeds 0", "--seeds is at least 1")]
    public async Task A_range_without_seeds_is_refused(string line, string message)
    {
        var (exitCode, output) = await SimCall.Run(line.Split(' '));

        Assert.Equal(2, exitCode);
        Assert.Contains(message, output, StringComparison.Ordinal);
    }

    private static ResultFile Of(SeedRange seeds, SeedRange? planned = null)
    {
        var batch = new BatchResult(
            "smoke", seeds, planned ?? seeds, Events: 10, [Failure],
            new Dictionary<string, long> { ["Crash"] = 2 }, new Dictionary<string, long> { ["Rare"] = 0 });
        return new ResultFile(ResultFile.FormatVersion, "1+abc", [batch]);
    }

    private static MergedResults Merge(List<ResultFile> files) =>
        new([.. files.Select((file, i) => ($"f{i}", file))], expected: null);

    private string Save(string name, string text)
    {
        var path = Path.Combine(_folder, name);
        File.WriteAllText(path, text);
        return path;
    }
}
