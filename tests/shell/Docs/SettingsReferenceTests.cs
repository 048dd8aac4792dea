using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>What <c>shell/docs/settings.md</c> says of settings is what their readers do.</summary>
public sealed class SettingsReferenceTests
{
    private const string Older = "Old settings";

    private static readonly ReferencePage Page = new("docs/settings.md");
    private static readonly ReferencePage Upgrades = new("docs/upgrades.md");

    /// <summary>By name: default, what is allowed, and meaning. Other tables have fewer columns.</summary>
    private static readonly SortedDictionary<string, ReferenceRow> Table = new(
        DecisionPageTests.Pages.SelectMany(page => new ReferencePage($"docs/{page}").Rows).Concat(Page.Rows)
            .Where(row => row.Cells.Count == 3).ToDictionary(row => row.Name),
        StringComparer.Ordinal);

    [Fact]
    public void Every_setting_is_in_a_table()
    {
        var known = Prefixes().SelectMany(KnownWith).Distinct().ToList();
        var older = Upgrades.RowsBelow(Older).Select(row => row.Name).ToList();

        Page.HasNo([
            .. known.Except([.. Table.Keys, .. older]).Select(name => $"{name} needs a row"),
            .. Table.Keys.Except(known).Select(name => $"{name} is not a setting"),
        ]);
    }

    [Fact]
    public void The_defaults_are_those_of_the_tables()
    {
        var expected = Read([], faults: []);
        var faults = new List<string>();
        foreach (var row in Table.Values.Where(row => row.Cells[0] != "none"))
            if (Read([new GivenSetting(row.Name, row.Cells[0])], faults) != expected)
                faults.Add($"{row.Name} has another default than {row.Cells[0]}");

        Page.HasNo(faults);
    }

    [Fact]
    public void What_is_allowed_is_what_the_tables_say() => Page.HasNo(
        from row in Table.Values
        let allowed = AllowedOf(row.Name)
        where !Bounds(row.Cells[1]).SequenceEqual(Bounds(allowed))
        select $"{row.Name} allows {allowed}, not {row.Cells[1]}");

    [Fact]
    public void An_old_setting_warns_of_what_its_table_says() => Upgrades.HasNo(
        from row in Upgrades.RowsBelow(Older)
        let instead = row.Cells[0].StartsWith('`') ? $"use {row.Cells[0].Trim('`')}" : "has no effect"
        let settings = new GivenSettings([new GivenSetting(row.Name, "1")]).Read(faults: [])
        where !settings.Warnings.Any(warning => warning.Contains(instead, StringComparison.Ordinal))
        select $"{row.Name} does not warn that it {instead}");

    /// <summary>Without warnings, so that equal settings are equal.</summary>
    private static ReadSettings Read(IReadOnlyList<GivenSetting> given, List<string> faults) =>
        new GivenSettings(given).Read(faults) with { Warnings = ReadSettings.Default.Warnings };

    private static string FaultOf(string name) => Assert.Throws<ConfigException>(
        () => GivenSettings.OfEnvironment([new GivenSetting(name, "?")])).Message;

    /// <summary>What all settings begin with.</summary>
    private static string[] Prefixes()
    {
        var faults = new List<string>();
        using var other = System.Text.Json.JsonDocument.Parse("""{ "OTHER": 1 }""");
        new GivenSettings([]).Add(other.RootElement, faults);
        return Assert.Single(faults).Split("settings begin with ")[1].Split(", ");
    }

    private static string[] KnownWith(string prefix) =>
        FaultOf($"{prefix}?").Split("settings of this kind are ")[1].Split(", ");

    /// <summary>For example <c>0 to 50</c>, or <c>true or false</c>.</summary>
    private static string AllowedOf(string name) =>
        FaultOf(name).Split("; use ")[^1].Split("from ")[^1];

    /// <summary>Both ends in one unit. An end can be another setting: its default counts.</summary>
    private static IEnumerable<string> Bounds(string allowed) =>
        from end in allowed.Split(" to ")
        let text = Table.TryGetValue(end.Trim('`'), out var other) ? other.Cells[0] : end
        select Duration.TryParse(text, out var number) ? $"{number}" : text;
}
