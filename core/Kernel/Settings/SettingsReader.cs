using System.Globalization;

namespace Hyperscale.Det.Kernel.Settings;

/// <summary>A setting with its text.</summary>
/// <param name="Name">Name of the environment variable, also used in the configuration file.</param>
public readonly record struct GivenSetting(string Name, string Value);

/// <summary>Reads settings with one prefix by name. Every fault names the setting, its value and what to use.
/// </summary>
/// <param name="prefix">For example <c>IDEMPOTENCY_</c>. Other settings are ignored.</param>
/// <param name="given">If a setting is given twice, the last one counts.</param>
/// <param name="faults">Where faults are added.</param>
/// <param name="olderPrefix">An older prefix of the same settings; null if there is none.</param>
public sealed class SettingsReader(
    string prefix,
    IEnumerable<GivenSetting> given,
    ICollection<string> faults,
    string? olderPrefix = null)
{
    private readonly SortedSet<string> _known = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _olderNames = new(StringComparer.Ordinal);
    private readonly List<string> _warnings = [];
    private readonly List<GivenSetting> _given =
    [
        .. given.Where(setting => setting.Name.StartsWith(prefix, StringComparison.Ordinal)
            || (olderPrefix is not null && setting.Name.StartsWith(olderPrefix, StringComparison.Ordinal))),
    ];

    /// <summary>Warnings about old names and settings without an effect.</summary>
    public IReadOnlyList<string> Warnings => _warnings;

    /// <summary>Also accepts an older name, unless the newer one is given.</summary>
    public void Formerly(string older, string name) => _olderNames.Add(name, older);

    /// <summary>Reads those of the settings that have its prefix, and then reports unknown ones.</summary>
    /// <param name="config">Has the defaults.</param>
    public TConfig Read<TConfig>(TConfig config, IReadOnlyList<Setting<TConfig>> declared)
    {
        var own = declared.Where(one => one.Name.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        foreach (var setting in own.OrderBy(CountNeeds))
        {
            var text = Take(setting.Name);
            config = setting.Read(config, text, out var allowed);
            if (allowed is not null) Fault(setting.Name, text!, allowed, absent: 0);
        }

        ReportUnknown();
        return config;

        // A bound is read before the setting that it limits.
        int CountNeeds(Setting<TConfig> setting) => setting.Needs.Sum(name =>
            1 + (own.Find(one => one.Name == name) is { } bound ? CountNeeds(bound) : 0));
    }

    /// <summary>An old flag that another setting replaces in part; true if it is missing.</summary>
    public bool OlderFlag(string older, string instead)
    {
        _known.Add(older);
        if (ValueOf(older) is not { } text) return true;
        _warnings.Add(OlderName(older, instead));
        return text switch
        {
            "true" => true,
            "false" => false,
            _ => Fault(older, text, "true or false", true),
        };
    }

    /// <summary>A released setting that has no effect. Warns about it, but still refuses invalid
    /// values.</summary>
    public void Unused(string name)
    {
        _known.Add(name);
        if (ValueOf(name) is not { } text) return;
        _warnings.Add($"{name}: has no effect; remove it");
        if (text is "true" or "false" || Duration.TryParse(text, out _)
            || double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out _))
            return;
        Fault(name, text, "a number, a duration, true or false", absent: 0);
    }

    private void ReportUnknown()
    {
        foreach (var name in _given.Select(setting => setting.Name).Distinct(StringComparer.Ordinal))
        {
            if (_known.Contains(name)) continue;
            if (_olderNames.ContainsValue(name)) continue;
            faults.Add($"{name}: is unknown; settings of this kind are {string.Join(", ", _known)}");
        }
    }

    private string? Take(string name)
    {
        _known.Add(name);
        var older = ValueOfOlder(name);
        return ValueOf(name) ?? older;
    }

    private string? ValueOf(string name)
    {
        var at = _given.FindLastIndex(setting => setting.Name == name);
        return at < 0 ? null : _given[at].Value;
    }

    private string? ValueOfOlder(string name)
    {
        if (!_olderNames.TryGetValue(name, out var older) || ValueOf(older) is not { } value) return null;
        _warnings.Add(OlderName(older, name));
        return value;
    }

    private static string OlderName(string older, string name) =>
        $"{older}: is an old name; use {name}";

    private T Fault<T>(string name, string value, string needed, T absent)
    {
        var written = ValueOf(name) is null ? _olderNames[name] : name;
        faults.Add($"{written}: is '{value}'; use {needed}");
        return absent;
    }
}
