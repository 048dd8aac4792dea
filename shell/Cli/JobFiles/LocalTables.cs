using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The data files of a job that are on this machine. Each is read once.</summary>
internal sealed class LocalTables(IReadOnlyList<LocalFile> files)
{
    private readonly Dictionary<string, DataTable> _tables = [];
    private readonly Dictionary<(string File, string Columns), TypedValue[][]> _rows = [];

    /// <summary>Null if only the gates have the file.</summary>
    /// <exception cref="InvalidDataException">It is no table.</exception>
    /// <exception cref="IOException"/>
    public DataTable? Find(string name)
    {
        if (_tables.TryGetValue(name, out var table)) return table;
        return files.FirstOrDefault(file => file.Description.Name == name) is { } found
            ? _tables[name] = DataTable.Read(name, File.ReadAllBytes(found.Path))
            : null;
    }

    /// <exception cref="CliException">The file is not on this machine.</exception>
    public TypedValue[][] RowsOf(ProgramTable used)
    {
        var key = (used.Data.File, string.Join('\n', used.Columns.Select(column => column.Column)));
        if (_rows.TryGetValue(key, out var rows)) return rows;
        return _rows[key] = Find(key.File)?.RowsFor(used) ?? throw new CliException(
            ExitCode.Usage,
            $"{Figures.Clean(key.File)}: only the cluster has this file; remove it from 'files' and put it "
            + "beside the job");
    }
}
