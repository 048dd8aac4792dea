using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Load.Previews;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Shell.Cli.Terminal;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>Reads the data files of a job before it is sent, so that a wrong column or an empty file does not
/// show only on the workers.</summary>
internal static class DataFileCheck
{
    // A file without line ends is one long list of columns.
    public const int MessageMax = 400;

    // Every command that reads the job waits for this preview, so it is a rough one.
    private const long TicksMax = 100_000;

    /// <param name="local">The files on this machine; others are not checked.</param>
    public static void Read(
        JobSpec spec, IReadOnlyList<LocalFile> local, List<JobFault> faults, List<JobNote> notes)
    {
        ReadBodies(spec, local, faults, notes);
        var tables = new LocalTables(local);
        var whole = Enumerable.Range(0, spec.Workflows.Count).Where(i => spec.Workflows[i].Part.Index == 0)
            .Select(index => SharedValues.WholeOf(spec, index));
        foreach (var workflow in whole.Prepend(spec.Before).Append(spec.After).OfType<WorkflowSpec>())
        {
            if (workflow.Scenario is not { } scenario) continue;
            var used = new ScenarioProgram(scenario, workflow.Lanes).Tables;
            var readable = used.Count(table => TryRead(table, tables, faults, notes));
            if (readable < used.Length || used.All(table => table.Data.Pick != RowPick.Unique)) continue;

            var setting = new PreviewSetting(PreviewSetting.UsualLatency, tables.RowsOf)
            {
                TicksMax = TicksMax,
                Datacenters = spec.Datacenters,
            };
            var preview = WorkflowPreview.Of(workflow, setting);
            foreach (var rows in preview.Rows.Where(one => one.Rows < one.Needed))
                Add(notes, new JobNote(PathOf(rows.Data), Shortage(preview, rows)));
        }
    }

    private static string PathOf(DataSpec data) => $"$.data.{data.Name}";

    private static bool TryRead(
        ProgramTable used, LocalTables tables, List<JobFault> faults, List<JobNote> notes)
    {
        try
        {
            if (tables.Find(used) is not { } table) return false;
            foreach (var warning in table.Warnings)
                Add(notes, new(PathOf(used.Data), Figures.Clean(warning)));
            return true;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            var why = Figures.Clean(ClippedText.Of(e.Message, MessageMax));
            Add(faults, new JobFault(PathOf(used.Data), $"cannot be used: {why}"));
            return false;
        }
    }

    private static string Shortage(WorkflowPreview workflow, RowsNeeded rows) =>
        $"has {Figures.Counted(rows.Rows, "row")}, and workflow '{workflow.Name}' needs "
        + $"{(workflow.IsExact && !rows.DependsOnLatency ? "" : "about ")}{rows.Needed}"
        + (rows.IsShared ? " with the shares of others" : "")
        + (rows.DependsOnLatency ? $" if responses take {PreviewSetting.UsualLatency}" : "")
        + "; without a row, nothing is sent. 'hyperscale preview' shows more";

    private static void ReadBodies(
        JobSpec spec, IReadOnlyList<LocalFile> local, List<JobFault> faults, List<JobNote> notes)
    {
        var bodies = spec.AllWorkflows.SelectMany(workflow => workflow.Scenario?.Steps ?? [])
            .Select(step => step.Request.Body).OfType<RequestBody.File>().Select(body => body.Name).ToList();
        foreach (var file in local.Where(file => bodies.Contains(file.Description.Name)))
        {
            var name = file.Description.Name;
            try
            {
                var found = UnfilledTexts.NamesIn(File.ReadAllText(file.Path))
                    .FirstOrDefault(text => text.Length <= JobLimits.NameLengthMax && text.All(IsInName));
                if (found is null) continue;
                notes.Add(new JobNote(
                    "$",
                    $"sends {name} as it is, with ${{{found}}} as plain text; use bodyTemplate to fill it"));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                faults.Add(new("$", $"sends {name}, which cannot be read: {Figures.Clean(e.Message)}"));
            }
        }
    }

    private static bool IsInName(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.';

    private static void Add<T>(List<T> findings, T one)
    {
        if (!findings.Contains(one)) findings.Add(one);
    }
}
