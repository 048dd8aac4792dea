using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Writes the manual's rows of settings from their declarations.</summary>
public sealed class SettingsReferenceTests
{
    /// <summary>A row keeps its place. A new one follows that of the setting that is declared before it.
    /// </summary>
    [Fact]
    public void The_manual_has_the_row_of_every_setting()
    {
        var pages = DecisionPageTests.Pages.Append("cluster.md")
            .ToDictionary(page => page, page => Manual.TextOf(page).Split('\n').ToList());
        var names = AllSettings.Describe().SelectMany(all => all).Select(setting => setting.Name).ToList();
        foreach (var lines in pages.Values)
            lines.RemoveAll(line => NameIn(line) is { } name && !names.Contains(name));

        foreach (var ofRecord in AllSettings.Describe())
        {
            foreach (var (index, setting) in ofRecord.Index())
            {
                var near = ofRecord.Take(index + 1).Reverse().Concat(ofRecord).Select(Find)
                    .FirstOrDefault(place => place.Lines is not null);
                Assert.True(near.Lines is not null, $"Add a table with {setting.Name} to cluster.md");
                var row = $"| `{setting.Name}` | {setting.Default} | {setting.Allowed} | {setting.About} |";
                if (NameIn(near.Lines[near.At]) == setting.Name) near.Lines[near.At] = row;
                else near.Lines.Insert(near.At + 1, row);
            }
        }

        foreach (var (page, lines) in pages) Manual.Has(page, string.Join('\n', lines));

        (List<string>? Lines, int At) Find(SettingText setting) => pages.Values
            .Select(lines => ((List<string>?)lines, lines.FindIndex(line => NameIn(line) == setting.Name)))
            .FirstOrDefault(place => place.Item2 >= 0);
    }

    [Fact]
    public void Nodes_read_every_declared_setting_with_its_default_and_its_bounds() => Assert.All(
        AllSettings.Describe().SelectMany(all => all),
        setting =>
        {
            Assert.Contains($"{setting.Name}: is '?'", FaultOf(setting.Name), StringComparison.Ordinal);
            var faults = new List<string>();
            foreach (var end in setting.Values) new GivenSettings([new(setting.Name, end)]).Read(faults);
            Assert.DoesNotContain(faults, fault => fault.Contains("; use ", StringComparison.Ordinal));
            if (setting.Default == "none") return;
            Assert.Equal(
                GivenSettings.OfEnvironment([]),
                GivenSettings.OfEnvironment([new GivenSetting(setting.Name, setting.Default)]));
        });

    [Fact]
    public void Nodes_know_no_other_name() => Assert.Empty(
        Prefixes().SelectMany(KnownWith)
            .Except(AllSettings.Describe().SelectMany(all => all).Select(setting => setting.Name)));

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

    /// <summary>Null unless it is the row of a setting. Other tables have fewer columns.</summary>
    private static string? NameIn(string line) =>
        line.Split('|', StringSplitOptions.TrimEntries) is [_, ['`', .. var name, '`'], _, _, _, _]
            ? name
            : null;
}
