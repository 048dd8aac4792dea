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
        var tables = new Dictionary<string, DataTable>();
        var whole = Enumerable.Range(0, spec.Workflows.Count).Where(i => spec.Workflows[i].Part.Index == 0)
            .Select(index => SharedValues.WorkflowOf(spec, index));
        foreach (var workflow in whole.Prepend(spec.Before).Append(spec.After).OfType<WorkflowSpec>())
        {
            if (workflow.Scenario is not { } scenario) continue;
            foreach (var note in BodyNotes(scenario, local)) Add(notes, note);
            foreach (var used in new ScenarioProgram(scenario, workflow.Lanes).Tables)
            {
                var file = local.FirstOrDefault(file => file.Description.Name == used.Data.File);
                if (file is null) continue;
                var path = $"$.data.{used.Data.Name}";
                if (Fault(file, used, tables) is { } fault) Add(faults, new JobFault(path, fault));
                else if ((Shortage(workflow, used, tables[file.Path]) ?? Gaps(used, tables[file.Path]))
                    is { } note) Add(notes, new JobNote(path, note));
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
    private static string? Gaps(ProgramTable used, DataTable table) =>
        (from column in used.Columns
         let index = table.IndexOf(column.Column)
         let rows = table.Rows.Count(row => row[index] == "")
         where rows > 0
         select $"has no value for {column.Column} in {Figures.Counted(rows, "row")}; such a run uses an "
             + "empty text").FirstOrDefault();

    private static IEnumerable<JobNote> BodyNotes(ScenarioSpec scenario, IReadOnlyList<LocalFile> local) =>
        from name in scenario.Steps.Select(step => step.Request.Body).OfType<RequestBody.File>()
            .Select(body => body.Name).Distinct()
        from file in local.Where(file => file.Description.Name == name)
        let found = UnfilledTexts.NamesIn(File.ReadAllText(file.Path))
            .FirstOrDefault(text => text.Length <= JobLimits.NameLengthMax && text.All(IsInName))
        where found is not null
        select new JobNote(
            "$", $"sends {name} as it is, with ${{{found}}} as plain text; use body for placeholders");

    private static bool IsInName(char c) => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.';

    private static void Add<T>(List<T> findings, T one)
    {
        if (!findings.Contains(one)) findings.Add(one);
    }
}
