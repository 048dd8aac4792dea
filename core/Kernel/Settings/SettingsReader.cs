namespace Hyperscale.Det.Kernel.Settings;

/// <summary>A setting with its text.</summary>
/// <param name="Name">Name of the environment variable, also used in the configuration file.</param>
public readonly record struct GivenSetting(string Name, string Value);

/// <summary>Reads settings with one prefix by name. Every fault names the setting, its value and what to use.
/// </summary>
/// <param name="prefix">For example <c>IDEMPOTENCY_</c>. Other settings are ignored.</param>
/// <param name="given">If a setting is given twice, the last one counts.</param>
/// <param name="faults">Where faults are added.</param>
public sealed class SettingsReader(string prefix, IEnumerable<GivenSetting> given, ICollection<string> faults)
{
    private readonly SortedSet<string> _known = new(StringComparer.Ordinal);
    private readonly List<GivenSetting> _given =
        [.. given.Where(setting => setting.Name.StartsWith(prefix, StringComparison.Ordinal))];

    /// <summary>Reads those of the settings that have its prefix, and then reports unknown ones.</summary>
    /// <param name="config">Has the defaults.</param>
    public TConfig Read<TConfig>(TConfig config, IReadOnlyList<Setting<TConfig>> declared)
    {
        var own = declared.Where(one => one.Name.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        foreach (var setting in own.OrderBy(CountNeeds))
        {
            var text = Take(setting.Name);
            config = setting.Read(config, text, out var allowed);
            if (allowed is not null) faults.Add($"{setting.Name}: is '{text}'; use {allowed}");
        }

        ReportUnknown();
        return config;

        // A bound is read before the setting that it limits.
        int CountNeeds(Setting<TConfig> setting) => setting.Needs.Sum(name =>
            1 + (own.Find(one => one.Name == name) is { } bound ? CountNeeds(bound) : 0));
    }

    private void ReportUnknown()
    {
        foreach (var name in _given.Select(setting => setting.Name).Distinct(StringComparer.Ordinal))
        {
            if (_known.Contains(name)) continue;
            faults.Add($"{name}: is unknown; settings of this kind are {string.Join(", ", _known)}");
        }
    }

    private string? Take(string name)
    {
        _known.Add(name);
        var at = _given.FindLastIndex(setting => setting.Name == name);
        return at < 0 ? null : _given[at].Value;
    }
}
