using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Formulas;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.Generator.Tables;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>The data files of a job that are on this machine. The same columns are read once.</summary>
internal sealed class LocalTables(IReadOnlyList<LocalFile> files)
{
    private readonly Dictionary<string, DataTable> _tables = [];

    /// <summary>Null if only the gates have the file.</summary>
    /// <exception cref="InvalidDataException">It is no table, or lacks a column.</exception>
    /// <exception cref="IOException"/>
    public DataTable? Find(ProgramTable used)
    {
        var key = DataTable.NamePacked(used);
        if (_tables.TryGetValue(key, out var table)) return table;
        return files.FirstOrDefault(file => file.Description.Name == used.Data.File) is { } found
            ? _tables[key] = DataTable.Read(used, found.Read())
            : null;
    }

    /// <exception cref="CliException">The file is not on this machine.</exception>
    public IReadOnlyList<TypedValue[]> RowsOf(ProgramTable used) =>
        Find(used)?.Rows ?? throw new CliException(
            ExitCode.Usage,
            $"{Figures.Clean(used.Data.File)}: only the cluster has this file; remove it from 'files' and "
            + "put it beside the job");
}
