using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>How the command makes JSON Lines of a data file whose rows a job uses as a whole.</summary>
/// <param name="HasHeader">Null if the job does not say.</param>
/// <param name="HasColumns">Whether the job uses single columns too.</param>
public sealed record WholeRowsOrder(string? Encoding, bool? HasHeader, bool HasColumns)
{
    /// <summary>The column with the whole row.</summary>
    public const string Column = "_row";
}

/// <summary>Turns <c>${name}</c> of a data file into a column, because nodes know only those.</summary>
internal static class WholeRows
{
    public static JobNode ToColumns(JobNode job, Composition composition)
    {
        if (job["data"] is null) return job;

        var names = new ValueNames(job);
        var (whole, inColumns) = (new SortedKeys<string>(), new SortedKeys<string>());
        return Rewrite(job).Change("data", tables => tables.ChangeFields(Order));

        JobNode Rewrite(JobNode node)
        {
            if (node is not JobNode.Text text) return node.ChangeItems(Rewrite).ChangeFields(RewriteField);

            var renamed = ValueNames.Replace(text.Value, (formula, _) => names.Rename(formula, Rename));
            return text with { Value = renamed };
        }

        // A shell has placeholders of its own.
        JobNode RewriteField(NodeField field) =>
            field.Name == "exec" && field.Value["command"] is not null ? field.Value : Rewrite(field.Value);

        string Rename(string name, bool hasColumn)
        {
            if (!names.IsTable(name)) return name;

            (hasColumn ? inColumns : whole).Add(name);
            return hasColumn ? name : $"{name}.{WholeRowsOrder.Column}";
        }

        JobNode Order(NodeField table)
        {
            var hasHeader = ReadHeader(table.Value, inColumns.Contains(table.Name), composition);
            var declared = table.Value.With("header", null);
            var file = declared["file"] ?? declared;
            if (!whole.Contains(table.Name) || JobFileName.Of(file.Scalar ?? "") is not { } name)
                return declared;

            var made = new JobNode.Text($"{name}.{table.Name}.jsonl", file.Place);
            var source = composition.Sources.GetValueOrDefault(name) ?? new FileSource(name);
            var order = new WholeRowsOrder(
                declared["encoding"]?.Scalar, hasHeader, inColumns.Contains(table.Name));
            composition.Sources[made.Value] = source with { Rows = order };
            return declared is JobNode.Map ? declared.With("file", made).With("encoding", null) : made;
        }
    }

    private static bool? ReadHeader(JobNode table, bool hasColumns, Composition composition)
    {
        if (table["header"] is not { } written) return hasColumns ? true : null;

        if (!bool.TryParse(written.Scalar, out var hasHeader))
            composition.Fail(written, "is neither true nor false; use one of them");
        else if (hasColumns && !hasHeader)
            composition.Fail(
                written, "is false, so the file has no columns; use its name alone, as in ${urls}");
        return hasHeader;
    }
}
