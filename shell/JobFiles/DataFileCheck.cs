using Hyperscale.Det.JobCodec;
using Hyperscale.Det.JobFile.Json;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Steps;
using Hyperscale.Det.Shell.Terminal;

namespace Hyperscale.Det.Shell.JobFiles;

/// <summary>Reads the data files of a job before it is sent, so that a wrong column or an empty file does not
/// show only on the workers.</summary>
internal static class DataFileCheck
{
    // A file without line ends is one long list of columns.
    private const int MessageMax = 400;

    /// <param name="local">The files on this machine; others are not checked.</param>
    public static void Read(
        JobSpec spec, IReadOnlyList<LocalFile> local, List<JobFault> faults, List<JobNote> notes)
    {
        ReadBodies(spec, local, faults, notes);
        var tables = new Dictionary<string, DataTable>();
        var whole = Enumerable.Range(0, spec.Workflows.Count).Where(i => spec.Workflows[i].Part.Index == 0)
            .Select(index => SharedValues.WorkflowOf(spec, index));
        foreach (var workflow in whole.Prepend(spec.Before).Append(spec.After).OfType<WorkflowSpec>())
        {
            if (workflow.Scenario is not { } scenario) continue;
            foreach (var used in new ScenarioProgram(scenario, workflow.Lanes).Tables)
            {
                var file = local.FirstOrDefault(file => file.Description.Name == used.Data.File);
                if (file is null) continue;
                var path = $"$.data.{used.Data.Name}";
                if (Fault(file, used, tables) is { } fault)
                {
                    Add(faults, new JobFault(path, fault));
                    continue;
                }

                if (Shortage(workflow, used, tables[file.Path]) is { } few) Add(notes, new(path, few));
                foreach (var gap in Gaps(used, tables[file.Path])) Add(notes, new(path, gap));
            }
        }
    }

    private static string? Fault(LocalFile file, ProgramTable used, Dictionary<string, DataTable> tables)
    {
        try
        {
            if (!tables.TryGetValue(file.Path, out var table))
                tables[file.Path] = table = DataTable.Read(used.Data.File, File.ReadAllBytes(file.Path));
            foreach (var (column, _) in used.Columns) table.IndexOf(column);
            return null;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            return $"cannot be used: {Figures.Clean(ClippedText.Of(e.Message, MessageMax))}";
        }
    }

    private static string? Shortage(WorkflowSpec workflow, ProgramTable used, DataTable table)
    {
        var users = (long)(workflow.Vus ?? 0) * workflow.Datacenters;
        var rows = (int)(used.Lane?.Of(table.Rows.Count) ?? table.Rows.Count);
        var runs = used.IsPerUser ? null : workflow.Iterations * workflow.Datacenters;
        if (used.Data.Pick == RowPick.Unique && rows < runs)
            return $"has {Figures.Counted(rows, "row")} for {runs} iterations of workflow '{workflow.Name}'; "
                + "the workflow ends when they are used up";
        return used.Data.Pick == RowPick.Unique && rows < users
            ? $"has {Figures.Counted(rows, "row")} for {users} users of workflow '{workflow.Name}'"
                + (used.Lane is null ? "" : ", which shares the file with others")
                + "; users without a row send nothing"
            : null;
    }

    // In JSON Lines, a value that is null or missing is empty too.
    private static IEnumerable<string> Gaps(ProgramTable used, DataTable table) =>
        from column in used.Columns
        let index = table.IndexOf(column.Column)
        let rows = table.Rows.Count(row => row[index] == "")
        where rows > 0
        select $"has no value for {column.Column} in {Figures.Counted(rows, "row")}; such a run uses an "
            + "empty text";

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
                    $"sends {name} as it is, with ${{{found}}} as plain text; use body for placeholders"));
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
