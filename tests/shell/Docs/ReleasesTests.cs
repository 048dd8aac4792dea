using System.Globalization;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Shell.Docs;

/// <summary>Package managers see only the version. So it must rise with each data format and protocol.
/// </summary>
public sealed class ReleasesTests
{
    private static readonly ReferencePage Page = new("docs/upgrades.md");

    private static readonly Release[] Listed =
    [
        .. Page.RowsBelow("Versions").Select(row => new Release(
            new(row.Name), int.Parse(row.Cells[0], CultureInfo.InvariantCulture), new(row.Cells[1]))),
    ];

    private static readonly Release Own = new(
        new(typeof(ProtocolVersion).Assembly.GetName().Version!.ToString(3)), IdentityFile.DataFormat,
        new(ProtocolVersion.Current.ToString()));

    [Fact]
    public void The_first_row_is_this_program_and_versions_rise() => Page.HasNo(Faults(Own, Listed));

    [Fact]
    public void A_new_format_or_protocol_passes_only_with_a_higher_version()
    {
        Release[] changes = [Own with { Format = Own.Format + 1 }, Own with { Protocol = new(99, 0) }];
        foreach (var changed in changes)
        {
            var raised = changed with { Version = new(99, 0, 0) };

            Assert.NotEmpty(Faults(changed, [Own]));
            Assert.NotEmpty(Faults(changed, [changed, Own]));
            Assert.Empty(Faults(raised, [raised, Own]));
        }
    }

    private static IEnumerable<string> Faults(Release program, Release[] rows)
    {
        if (rows[0] != program)
            yield return $"the program is {program}, but the first row is {rows[0]}. Add a row; a new format "
                + "or protocol also needs a higher Version in Directory.Build.props";
        foreach (var (newer, older) in rows.Zip(rows[1..]))
        {
            if (newer.Version <= older.Version) yield return $"{newer} needs a higher version than {older}";
            if (newer.Format < older.Format || newer.Protocol < older.Protocol)
                yield return $"{newer} has a lower format or protocol than {older}";
        }
    }

    private sealed record Release(Version Version, int Format, Version Protocol);
}
