using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Previews;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.Views;

/// <summary>Shows what a job would send: a table for each workflow, and what it needs.</summary>
internal static class PreviewView
{
    public static void Show(JobSpec job, JobPreview preview, Duration latency, CliContext context)
    {
        var about = preview.Workflows.All(workflow => workflow.IsExact) ? ""
            : preview.Workflows.All(workflow => workflow.IsWhole) ? "about "
            : "at least ";
        context.Out.WriteLine(Figures.Clean(
            $"'{job.Name}' would send {about}{Figures.Counted(preview.Requests, "request")} in "
            + $"{Rounded(preview.Length)}, if the target responds to each one successfully after {latency}"));
        foreach (var line in Shares(job, preview)) context.Out.WriteLine(Figures.Clean(line));
        foreach (var workflow in preview.Workflows) Show(workflow, context);
        var programs = job.Workflows.Where(one => one is { Kind: not WorkflowKind.Http, Part.Index: 0 });
        foreach (var name in programs.Select(one => Figures.Clean(one.Name)))
            context.Out.WriteLine($"\nworkflow '{name}' is not previewed: it runs a program");
    }

    private static IEnumerable<string> Shares(JobSpec job, JobPreview preview)
    {
        var (places, load) = (job.Datacenters, preview.Workflows.Skip(job.Before is null ? 0 : 1));
        load = load.SkipLast(job.After is null ? 0 : 1);
        for (var part = 0; places.IsTotal && part < Math.Min(places.Count, places.Shares.Count + 1); part++)
        {
            var where = places.Shares.ElementAtOrDefault(part)?.Datacenter
                ?? (part == 0 ? "each datacenter" : "each other datacenter");
            // Users are whole, so equal shares can get different numbers of them.
            var each = Enumerable.Range(part, part < places.Shares.Count ? 1 : places.Count - part)
                .Select(same => load.Sum(workflow => RequestsOf(same, workflow, job)))
                .ToList();
            yield return $"{DatacenterShare.Percent(places.MillionthsOf(part))} of the load in {where}: "
                + (each.Max() - each.Min() > 1 ? $"about {Figures.Count(each.Min())} to " : "about ")
                + Figures.Counted(each.Max(), "request");
        }

        if (!places.MovesOnLoss) yield break;
        var pause = Rounded(SlotContact.StoppedAfter(job.StopWithoutGate!.Value));
        yield return $"if a datacenter is lost, its part pauses for up to {pause}, goes on in "
            + (places.Only.Count > 0 ? $"another of {string.Join(", ", places.Only)}" : "another one")
            + ", and ends that much later";
    }

    // A datacenter gets whole users, so with few of them its share can be far from the planned one.
    private static long RequestsOf(int index, WorkflowPreview workflow, JobSpec job)
    {
        var spec = job.Workflows.First(one => one.Name == workflow.Name);
        var part = job.Datacenters.PartOf(index, spec)!;
        return spec is { Vus: { } users, Iterations: null }
            ? (long)((decimal)workflow.Requests * part.Of(users) / users)
            : part.Of(workflow.Requests);
    }

    private static void Show(WorkflowPreview workflow, CliContext context)
    {
        var about = workflow.IsExact ? "" : "about ";
        context.Out.WriteLine();
        var start = workflow.Start == Duration.Zero ? "" : $", after {Rounded(workflow.Start)}";
        context.Out.WriteLine(Figures.Clean(
            $"workflow '{workflow.Name}', for {Rounded(workflow.Length)}{start}; requests a second:"));
        Screen.Draw(SheetOf(workflow), context);
        context.Out.WriteLine($"needs {about}{Figures.Counted(workflow.Users, "user")} at once");
        foreach (var (data, rows, needed, isShared) in workflow.Rows)
            context.Out.WriteLine(Figures.Clean(
                $"needs {about}{Figures.Counted(needed, "row")} in {data.File}"
                + (isShared ? ", with the shares of other workflows" : "")
                + $"; it has {(rows < needed ? "only " : "")}{rows}"));
        foreach (var note in workflow.Notes) context.Out.WriteLine(Figures.Clean($"note: {note}"));
    }

    private static Sheet SheetOf(WorkflowPreview workflow)
    {
        var (intervals, rows) = (workflow.Intervals, new List<IReadOnlyList<string>>());
        foreach (var (i, name) in workflow.Steps.Index().Where(step => step.Item != ""))
            rows.Add(Row(name, workflow.RequestsOf(i), interval => interval.Requests[i]));
        if (rows.Count != 1) rows.Add(Row("(all)", workflow.Requests, interval => interval.Requests.Sum()));
        rows.Add(["(users)", "", .. intervals.Select(interval => Figures.Count(interval.Users))]);

        var titles = intervals.Select(one => $"to {Rounded(one.To)}").Prepend("requests");
        return new Sheet([new("step"), .. titles.Select(one => new SheetColumn(one, IsNumber: true))], rows);

        IReadOnlyList<string> Row(string name, long all, Func<PreviewInterval, long> requestsIn) =>
            [name, Figures.Count(all),
                .. intervals.Select(one => RateOf(requestsIn(one), one.To - one.From))];
    }

    private static string RateOf(long requests, Duration time) =>
        requests * 1e9 / Math.Max(1, time.Nanoseconds) is var rate && rate is > 0 and < 1
            ? Figures.Exact(decimal.Round((decimal)rate, 4))
            : Figures.Rate(rate);

    // From 10 seconds on, the last answers' latency would only make it hard to read.
    private static Duration Rounded(Duration time) => time.Milliseconds < 10_000
        ? Duration.FromMilliseconds(time.Milliseconds)
        : Duration.FromSeconds((time.Milliseconds + 500) / 1000);
}
