using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Authoring;

internal static class ValidateCommand
{
    public static Command Create(CliContext context)
    {
        var files = SharedOptions.JobFiles();
        var target = SharedOptions.Target();
        var values = new JobValueOptions(changesLoad: true);
        var json = SharedOptions.Json("Print the findings as JSON");
        var gates = OptionParsers.Urls(
            "--gate", "Also ask the running cluster with this gate which targets it allows");
        var command = new DescribedCommand("validate", "Check job files without running them", """
            Lists every error in the file, with its line and what is allowed there. For a valid job it prints
            the total load on the target. The exit code is 0 if all jobs are valid, else 2.

            Examples:
              hyperscale validate job.yaml
              hyperscale validate job.yaml --target http://127.0.0.1:8080
              hyperscale validate jobs/*.yaml --env staging.env
              hyperscale validate job.yaml --gate http://127.0.0.1:8400
            """)
        {
            files, target, json, gates,
        };
        values.AddTo(command);
        command.SetAction(async (parsed, cancellation) =>
        {
            var jobs = JobSuite.Open(parsed.GetRequiredValue(files), values.Read(parsed));
            var allowed = parsed.GetValue(gates) is { Length: > 0 }
                ? await AllowedAsync(parsed.Client(gates, context), cancellation)
                : null;
            var isJson = parsed.GetValue(json);
            var results = jobs.ConvertAll(
                job => Check(job, parsed.GetValue(target), allowed, isJson, context));
            if (isJson) context.Out.WriteLine(Json(results, parsed.GetRequiredValue(files).Length > 1));
            else if (jobs.Count > 1) context.Out.WriteLine(Summarize(results));
            return (int)(results.TrueForAll(result => result.Valid) ? ExitCode.Ok : ExitCode.Usage);
        });
        return command;
    }

    private static async Task<AllowedTargets?> AllowedAsync(GateClient client, CancellationToken cancellation)
    {
        using (client)
        {
            var cluster = await client.ClusterAsync(cancellation);
            return cluster.AllowedTargets is { } entries ? AllowedTargets.TryParse(entries, out _) : null;
        }
    }

    private static ValidationJson Check(
        LocalJob job, string? target, AllowedTargets? allowed, bool isJson, CliContext context)
    {
        var faults = new List<JobFault>();
        var notes = new List<JobNote>();
        var spec = job.Check(target, faults, notes);
        if (allowed is not null) faults.AddRange(JobUrlUse.Forbidden(job.Urls, allowed));
        if (faults.Count > 0) spec = null;
        if (allowed is not null && spec is not null) notes.AddRange(Unchecked(spec));
        if (!isJson)
        {
            foreach (var fault in faults) context.WriteError(job.Told(fault.Path, fault.Message));
            foreach (var note in notes) context.WriteError(job.Told(note.Path, note.Message));
            var needsTarget = target is null && !job.AsksForBuiltIn(target) && job.NeedsTarget;
            if (spec is not null) context.Out.WriteLine($"{job.Name}: ok: {Describe(spec, needsTarget)}");
            if (spec is not null && TargetLoad.Of(spec) is { } load)
                context.Out.WriteLine($"load: {load.Text}");
            foreach (var line in spec is null ? [] : BeforeAfterLines.Of(spec)) context.Out.WriteLine(line);
        }

        return new ValidationJson(
            spec is not null,
            [.. faults.Select(fault => Locate(fault.Path, fault.Message))],
            [.. notes.Select(note => Locate(note.Path, note.Message))])
        {
            Job = job.Name,
            Load = spec is null ? null : LoadJson.Of(spec),
        };

        FindingJson Locate(string path, string message)
        {
            var place = job.Locate(path);
            return new FindingJson(place.Path, message, place.File, place.Line);
        }
    }

    /// <summary>What the cluster's list of targets cannot hold back.</summary>
    private static IEnumerable<JobNote> Unchecked(JobSpec spec) =>
        from written in spec.Workflows.Where(workflow => workflow.Part.Index == 0).Index()
        where written.Item.Kind != WorkflowKind.Http
        select new JobNote($"$.workflows[{written.Index}]", written.Item.Tool switch
        {
            null => "allowedTargets cannot limit where a command connects",
            { Script: not null } => "allowedTargets cannot limit where the tool's script connects",
            { Arguments.Count: > 0 } =>
                "allowedTargets holds for the url, but not for the tool's arguments and redirects",
            _ => "allowedTargets holds for the url, but not for redirects that the tool follows",
        });

    private static string Describe(JobSpec spec, bool needsTarget)
    {
        var workflows = Figures.Counted(spec.Workflows.Count(w => w.Part.Index == 0), "workflow");
        var datacenters = Figures.Counted(spec.Datacenters.Count, "datacenter");
        var open = needsTarget ? "; uses ${TARGET}, so run it with --target URL" : "";
        var plan = JobPlan.Of(spec);
        var time = plan.MayEndSooner ? $"at most {plan.Whole}" : $"{plan.Whole}";
        return $"'{spec.Name}', {workflows} in {datacenters}, {time}{open}";
    }

    private static string Summarize(List<ValidationJson> results)
    {
        var invalid = results.Where(result => !result.Valid).Select(result => result.Job).ToList();
        return $"{results.Count - invalid.Count} of {results.Count} jobs are valid"
            + (invalid.Count == 0 ? "" : Figures.Clean($"; not {string.Join(", ", invalid)}"));
    }

    private static string Json(List<ValidationJson> results, bool isList) => results is [var only] && !isList
        ? JsonSerializer.Serialize(only, ApiJson.Indented.ValidationJson)
        : JsonSerializer.Serialize(results, ApiJson.Indented.ListValidationJson);
}
