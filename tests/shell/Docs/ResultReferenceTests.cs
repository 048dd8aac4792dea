using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Hyperscale.Det.Results.Reports.Json;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary><c>shell/docs/report-files.md</c> has all fields of <c>report.json</c>.</summary>
public sealed partial class ResultReferenceTests
{
    private static readonly (string Table, Type Type)[] Objects =
    [
        ("Fields of report.json", typeof(ReportJson)),
        ("Numbers", typeof(NumbersJson)),
        ("steps", typeof(StepJson)),
        ("metrics", typeof(ScriptMetricJson)),
        ("sentLoad", typeof(SentLoadJson)),
        ("phases", typeof(PhasesJson)),
        ("A phase", typeof(PhaseJson)),
        ("apart", typeof(NonLoadJson)),
        ("checks", typeof(CheckJson)),
        ("failures", typeof(FailureJson)),
        ("timeline", typeof(TimelineJson)),
        ("coverage", typeof(CoverageJson)),
        ("kill", typeof(KillJson)),
    ];

    private static readonly ReferencePage Page = new("docs/report-files.md");

    public static TheoryData<string> Tables => [.. Objects.Select(known => known.Table)];

    [Theory]
    [MemberData(nameof(Tables))]
    public void Every_field_of_an_object_is_in_its_table(string table) =>
        Page.Names(table, FieldsOf(TypeOf(table)).Select(field => field.Name));

    [Theory]
    [MemberData(nameof(Tables))]
    public void A_small_object_without_a_table_is_explained_where_it_stands(string table) => Page.HasNo(
        from field in FieldsOf(TypeOf(table))
        let type = ObjectIn(field.PropertyType)
        where type is not null && Objects.All(known => known.Type != type)
        let row = Page.RowsBelow(table).Single(row => row.Name == field.Name)
        let named = Name().Matches(row.Cells[0]).Select(match => match.Groups[1].Value)
        from inner in FieldsOf(type)
        where !named.Contains(inner.Name) && Page.Rows.All(other => other.Name != inner.Name)
        select $"the row of {field.Name} needs to name {inner.Name}");

    private static Type TypeOf(string table) => Objects.Single(known => known.Table == table).Type;

    private static IList<JsonPropertyInfo> FieldsOf(Type type) =>
        ApiJson.Compact.GetTypeInfo(type)!.Properties;

    /// <summary>The type of the object in a field or in its list; null for other values.</summary>
    private static Type? ObjectIn(Type type)
    {
        var inner = type.IsGenericType ? type.GetGenericArguments()[0] : type;
        return inner.Namespace == typeof(ReportJson).Namespace ? inner : null;
    }

    [GeneratedRegex("`(\\w+)`")]
    private static partial Regex Name();
}
