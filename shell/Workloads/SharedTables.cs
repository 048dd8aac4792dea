using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Shell.Load.Generator.Tables;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>Reads each data file once for all workflows of a worker that use the same columns.</summary>
/// <remarks>The rows are only in the directories of attempts, so they go with the last one.</remarks>
internal sealed class SharedTables
{
    private readonly Dictionary<(FileId File, string Name), string> _paths = [];

    /// <param name="directory">Has the files of the workflow.</param>
    public void AddTo(string directory, WorkflowSpec workflow)
    {
        if (workflow.Scenario is not { Data.Count: > 0 } scenario) return;

        foreach (var table in new ScenarioProgram(scenario, workflow.Lanes).Tables)
        {
            if (workflow.Files.FirstOrDefault(file => file.Name == table.Data.File) is not { } file) continue;
            lock (_paths) Add(table, file.Id, directory);
        }
    }

    private void Add(ProgramTable table, FileId file, string directory)
    {
        foreach (var (gone, _) in _paths.Where(known => !File.Exists(known.Value)).ToList())
            _paths.Remove(gone);

        var name = DataTable.NamePacked(table);
        var path = Path.Combine(directory, name);
        // Two names of a job's data can stand for the same table.
        if (File.Exists(path)) return;
        if (!_paths.TryGetValue((file, name), out var earlier) || !Os.Files.TryLink(earlier, path))
        {
            var saved = File.ReadAllBytes(Path.Combine(directory, table.Data.File));
            try
            {
                File.WriteAllBytes(path, DataTable.Read(table, saved).Rows.Bytes.Span);
            }
            // The load process reads the file itself then, and reports what is wrong with it.
            catch (InvalidDataException)
            {
                return;
            }
        }

        _paths[(file, name)] = path;
    }
}
