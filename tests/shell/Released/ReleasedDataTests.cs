using System.Formats.Tar;
using System.IO.Compression;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Reports;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Cluster;
using Hyperscale.Det.Tests.Shell.Node.Cluster;

namespace Hyperscale.Det.Tests.Shell.Released;

/// <summary>Data directories of <c>dev --data</c> that earlier releases wrote: each opens whole.</summary>
public sealed class ReleasedDataTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-released-").FullName;

    [Fact]
    public async Task Data_of_format_1_opens_with_every_job_and_its_numbers()
    {
        await using var cluster = await OpenAsync("data-format-1.tgz");

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        Assert.Equal(
            [
                ("fixture-bad", JobState.Failed), ("fixture-ok", JobState.Completed),
                ("http", JobState.Completed),
            ],
            jobs.List.Where(job => job.Name != "fixture-long").Select(job => (job.Name, job.State)).Order());
        Assert.Contains(jobs.List, job => job.Name == "fixture-long");
        var http = jobs.List.Single(job => job.Name == "http").Id;
        var totals = JobReport.Of(await cluster.UntilAsync(http, job => job.IsTerminal)).Totals.Stats;
        Assert.Equal((6031, 0, 6031), (totals.Requests, totals.Errors, totals.Latency.Count));
        Assert.InRange(totals.Latency.Max.Nanoseconds, 209_810_000, 209_830_000);
        Assert.InRange(totals.Latency.Quantile(500_000).Nanoseconds, 380_000, 420_000);
    }

    [Fact]
    public async Task Data_of_format_2_opens_with_latencies_of_successes_apart()
    {
        await using var cluster = await OpenAsync("data-format-2.tgz");

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        Assert.Equal(
            [
                ("fixture-bad", JobState.Failed), ("fixture-http", JobState.Completed),
                ("fixture-ok", JobState.Completed),
            ],
            jobs.List.Select(job => (job.Name, job.State)).Order());
        var http = jobs.List.Single(job => job.Name == "fixture-http").Id;
        var totals = JobReport.Of(await cluster.UntilAsync(http, job => job.IsTerminal)).Totals.Stats;
        Assert.Equal((200, 0, 200), (totals.Requests, totals.Errors, totals.Succeeded.Count));
    }

    [Fact]
    public async Task Data_of_format_3_opens_with_the_retries_of_all_datacenters()
    {
        await using var cluster = await OpenAsync("data-format-3.tgz");

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        var bad = await cluster.UntilAsync(
            jobs.List.Single(job => job.Name == "fixture-bad").Id, job => job.IsTerminal);
        Assert.Equal([1, 2], bad.Slots.Select(slot => slot.Outcome!.RetriesGranted));
        Assert.Equal(
            JobState.Completed, jobs.List.Single(job => job.Name == "fixture-ok").State);
    }

    [Fact]
    public async Task Data_of_format_4_opens_with_results_by_step_and_the_end_by_a_threshold()
    {
        await using var cluster = await OpenAsync("data-format-4.tgz");

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        var steps = JobReport.Of(await cluster.UntilAsync(
            jobs.List.Single(job => job.Name == "fixture-steps").Id, job => job.IsTerminal));
        var abort = JobReport.Of(await cluster.UntilAsync(
            jobs.List.Single(job => job.Name == "fixture-abort").Id, job => job.IsTerminal));

        // One request for each row of its file.
        Assert.Equal([("first", 4L)], steps.Totals.Stats.Steps.Select(step => (step.Name, step.Requests)));
        Assert.Equal([new CheckCount("first", "ok", 4, 0)], steps.Totals.Stats.Checks);
        Assert.Equal(JobConclusion.ThresholdCrossed, abort.Conclusion);
    }

    [Fact]
    public async Task Data_of_format_5_opens_with_steps_that_use_a_WebSocket()
    {
        await using var cluster = await OpenAsync("data-format-5.tgz");

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        var chat = await cluster.UntilAsync(Assert.Single(jobs.List).Id, job => job.IsTerminal);

        Assert.Equal(
            [("open", 1L), ("say", 2L)],
            JobReport.Of(chat).Totals.Stats.Steps.Select(step => (step.Name, step.Requests)));
        Assert.Equal(
            [0, 2], chat.Spec.Workflows[0].Scenario!.Steps.Select(step => step.WebSocket!.Sends.Count));
    }

    [Fact]
    public async Task Data_of_format_6_opens_with_a_job_in_an_archive_file()
    {
        await using var cluster = await OpenAsync("data-format-6.tgz");

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        var job = await cluster.EndOf(Assert.Single(jobs.List).Id);

        Assert.Equal(3, Directory.GetFiles(_folder, "ended-*", SearchOption.AllDirectories).Length);
        Assert.Equal(
            Enumerable.Repeat(60_000, 10),
            job.Slots[0].Outcome!.Workflows.Select(result => result.Outcome.Output.Length));
    }

    [Fact]
    public async Task Data_of_format_7_opens_with_owners_late_numbers_a_held_job_and_a_handover()
    {
        await using var cluster = await OpenAsync(
            "data-format-7.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        Assert.Equal(
            [(null, false), ("ci", true), ("ci", false)], jobs.Select(job => (job.Owner, job.IsHeld)));
        Assert.Equal(new JobEnding(JobConclusion.Cancelled, 664, 0), jobs[2].Ending! with { P95 = null });
        var result = (await cluster.EndOf(jobs[0].Id)).Slots[0].Outcome!.Workflows[0];
        Assert.True(Assert.Single(result.Earlier).IsHandedOver);
    }

    [Fact]
    public async Task Data_of_format_8_opens_with_a_setup_steps_around_the_load_and_an_erased_secret()
    {
        await using var cluster = await OpenAsync(
            "data-format-8.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false)));
        var job = await cluster.EndOf(Assert.Single(jobs.List).Id);

        var totals = JobReport.Of(job).Totals.Stats;
        Assert.Equal(6, totals.Requests);
        Assert.Equal(2, totals.Apart.Single(apart => apart.Role == StepRole.Setup).Steps[0].Requests);
        Assert.Equal(
            (BeforeAfterState.Completed, BeforeAfterState.Completed), (job.Before?.State, job.After?.State));
        Assert.NotNull(Assert.Single(job.Spec.Thresholds).Phase);
        Assert.Contains(
            new VariableSpec("password", new VariableSource.Secret(null)),
            job.Spec.Workflows[0].Scenario!.Variables);
    }

    [Fact]
    public async Task Data_of_format_9_opens_with_an_inconclusive_job_and_the_numbers_that_a_stop_has_saved()
    {
        await using var cluster = await OpenAsync(
            "data-format-9.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var rows = jobs.Single(job => job.Name == "fixture-rows");
        var saved = await cluster.EndOf(jobs.Single(job => job.Name == "fixture-saved").Id);

        Assert.Equal(new JobEnding(JobConclusion.Inconclusive, 4, 0), rows.Ending! with { P95 = null });
        var status = await cluster.EndOf(rows.Id);
        Assert.Equal((200_000, 2), (status.MaxMissingLoad, status.Spec.Workflows[0].FirstRun));
        Assert.Equal(61, JobReport.Of(saved).Totals.Requests);
    }

    [Fact]
    public async Task Data_of_format_10_opens_with_a_loop_and_the_times_of_its_runs()
    {
        await using var cluster = await OpenAsync(
            "data-format-10.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var status = await cluster.EndOf(Assert.Single(jobs).Id);

        Assert.Equal("item", Assert.Single(status.Spec.Workflows[0].Scenario!.Steps[0].Loops).Item);
        var report = JobReport.Of(status);
        Assert.Equal((9, JobConclusion.Passed), (report.Totals.Requests, report.Conclusion));
    }

    [Fact]
    public async Task Data_of_format_11_opens_with_metrics_of_a_script_and_traced_requests()
    {
        await using var cluster = await OpenAsync(
            "data-format-11.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var status = await cluster.EndOf(Assert.Single(jobs).Id);

        Assert.Equal("orders", Assert.Single(status.Spec.Thresholds).OwnMetric);
        var report = JobReport.Of(status);
        var stats = report.Totals.Stats;
        Assert.Equal((9, JobConclusion.Passed), (stats.Requests, report.Conclusion));
        Assert.Equal((6000, 5), (stats.Metrics[0].Thousandths, stats.Slowest.Count));
        Assert.All(stats.Steps, step => Assert.NotEmpty(step.Timeline.Intervals));
    }

    [Fact]
    public async Task Data_of_format_12_opens_with_the_shares_of_a_total_and_a_moved_part()
    {
        await using var cluster = await OpenAsync(
            "data-format-12.tgz", TestCluster.Small with { Gates = 1, Datacenters = 2 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var status = await cluster.EndOf(jobs[1].Id);
        var moved = await cluster.EndOf(jobs[0].Id);

        Assert.True(status.Spec.Datacenters.MovesOnLoss);
        Assert.Equal(new ShareJson("dc-a", 50, "dc-b", IsLost: false, 24, 24), ShareJson.In(moved)![2]);
        Assert.Equal(80, JobReport.Of(moved).Totals.Requests);
        Assert.Equal(
            [("dc-a", 70m, 14L), ("dc-b", 30m, 6L)],
            ShareJson.In(status)!.Select(share => (share.Datacenter, share.Percent, share.Requests)));
    }

    [Fact]
    public async Task Data_of_format_13_opens_with_a_part_that_has_moved_without_a_retry()
    {
        await using var cluster = await OpenAsync(
            "data-format-13.tgz", TestCluster.Small with { Gates = 1, Datacenters = 2 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var moved = await cluster.EndOf(Assert.Single(jobs).Id);

        Assert.Equal((JobState.Completed, "dc-b"), (moved.State, ShareJson.In(moved)![2].From));
        Assert.Equal(100, JobReport.Of(moved).Totals.Requests);
    }

    [Fact]
    public async Task Data_of_format_14_opens_with_iterations_that_failed()
    {
        await using var cluster = await OpenAsync(
            "data-format-14.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var report = ReportJson.Of(await cluster.EndOf(Assert.Single(jobs).Id));

        Assert.Equal(JobConclusion.ThresholdCrossed, jobs[0].Ending!.Conclusion);
        Assert.Equal(JobConclusion.ThresholdCrossed, report.Conclusion);
        Assert.Equal((1, 5), (report.Totals.Iterations!.Completed, report.Totals.Iterations.Failed));
        Assert.NotNull(report.Workflows[0].SentLoad!.Proven);
    }

    [Fact]
    public async Task Data_of_format_15_opens_with_a_group_and_the_values_of_a_script()
    {
        await using var cluster = await OpenAsync(
            "data-format-15.tgz", TestCluster.Small with { Gates = 1, Datacenters = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var job = await cluster.EndOf(Assert.Single(jobs).Id);

        var step = job.Spec.Workflows[0].Scenario!.Steps[0];
        Assert.Equal((2, "${code}ms"), (step.Times, step.Think!.Value!.Written));
        Assert.Equal([new("price", "1.5"), new("word", null, true)], job.Spec.Workflows[1].Tool!.Values);
        Assert.Equal(8, ReportJson.Of(job).Totals.Requests);
    }

    [Fact]
    public async Task Data_of_format_16_opens_with_waits_a_backlog_and_a_datacenter_that_was_left_out()
    {
        await using var cluster = await OpenAsync("data-format-16.tgz", TestCluster.Small with { Gates = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var report = JobReport.Of(await cluster.EndOf(Assert.Single(jobs).Id));

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
        Assert.Contains("requests stalled", report.Missing[0].Text, StringComparison.Ordinal);
        Assert.Equal(24, Assert.Single(report.Workflows[1].Stats.Iterations!.Backlogs).Begun);
        Assert.Equal(["dc-b"], report.Coverage.Missing);
        Assert.NotEqual(0, report.Datacenters[1].Requests);
    }

    [Fact]
    public async Task Data_of_format_17_opens_with_a_broken_job_a_shared_target_and_who_cancelled()
    {
        await using var cluster = await OpenAsync("data-format-17.tgz", TestCluster.Small with { Gates = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var first = await cluster.EndOf(jobs[2].Id);

        Assert.StartsWith("an internal error stopped gate-1", jobs[0].Reason, StringComparison.Ordinal);
        Assert.Equal("127.0.0.1", first.CancelledBy);
        Assert.Equal("second", Assert.Single(first.SharedWith).Name);
    }

    [Fact]
    public async Task Data_of_format_18_opens_with_a_silence()
    {
        await using var cluster = await OpenAsync("data-format-18.tgz", TestCluster.Small with { Gates = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var report = JobReport.Of(await cluster.EndOf(Assert.Single(jobs).Id));

        Assert.Equal(JobConclusion.Inconclusive, report.Conclusion);
        Assert.Contains("no request succeeded for 8", report.Missing[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Data_of_format_19_opens_with_a_part_that_new_managers_had_forgotten()
    {
        await using var cluster = await OpenAsync("data-format-19.tgz", TestCluster.Small with { Gates = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var job = await cluster.EndOf(Assert.Single(jobs).Id);

        Assert.Equal("1 of 1 parts completed; dc-a resumed its part", job.Reason);
        Assert.Equal(75, JobReport.Of(job).Totals.Requests);
    }

    [Fact]
    public async Task Data_of_format_20_opens_with_the_groups_and_assets_of_a_job()
    {
        await using var cluster = await OpenAsync("data-format-20.tgz", TestCluster.Small with { Gates = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var report = JobReport.Of(await cluster.EndOf(Assert.Single(jobs).Id));

        Assert.Equal(10, report.Totals.Requests);
        var stats = Assert.Single(report.Workflows).Stats;
        Assert.Equal(2, Assert.Single(stats.Groups, group => group.Name == "shop").Requests);
        var assets = Assert.Single(stats.Apart, one => one.Role == StepRole.Assets);
        Assert.Equal(160, assets.Steps.Sum(page => page.Requests));
    }

    [Fact]
    public async Task Data_of_format_21_opens_with_a_stored_verdict()
    {
        await using var cluster = await OpenAsync("data-format-21.tgz", TestCluster.Small with { Gates = 1 });

        var jobs = Assert.IsType<ClientResponse.Jobs>(
            await cluster.AskAsync(new ClientRequest.ListJobs(10, false))).List;
        var job = await cluster.EndOf(Assert.Single(jobs).Id);

        Assert.Equal(JobConclusion.ThresholdCrossed, job.Verdict!.Ending.Conclusion);
        Assert.Equal(3_000_000, Assert.Single(JobReport.Of(job).Thresholds).MeasuredMillionths);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private async Task<TestCluster> OpenAsync(string archive, EmbeddedClusterOptions? options = null)
    {
        await using (var file = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Released", archive)))
        await using (var tar = new GZipStream(file, CompressionMode.Decompress))
        {
            await TarFile.ExtractToDirectoryAsync(
                tar, _folder, overwriteFiles: false, TestContext.Current.CancellationToken);
        }

        return await TestCluster.StartAsync(
            (options ?? TestCluster.Whole) with { DataDirectory = Path.Combine(_folder, "data") });
    }
}
