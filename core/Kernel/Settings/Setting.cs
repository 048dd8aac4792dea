using System.Collections.Immutable;
using System.Globalization;

namespace Hyperscale.Det.Kernel.Settings;

/// <summary>A setting as the manual and the simulator need it. Values are as an operator types them.
/// </summary>
/// <param name="Values">The words of a choice, or the least and the largest value.</param>
public sealed record SettingText(
    string Name, string Default, string Allowed, string About, ImmutableArray<string> Values);

/// <summary>One setting of a record. The compiler writes these from each <see cref="SettingAttribute"/>.
/// </summary>
public abstract class Setting<TConfig>(string name, string about)
{
    public string Name => name;

    /// <summary>The settings that its bounds are. A bound that is computed from others is "".</summary>
    internal virtual IEnumerable<string> Needs => [];

    public abstract SettingText Describe(TConfig defaults);

    /// <param name="text">Null if the setting is not given.</param>
    /// <param name="allowed">Null unless the text is refused.</param>
    internal abstract TConfig Read(TConfig config, string? text, out string? allowed);

    private protected SettingText Describe(string usual, string allowed, ImmutableArray<string> values) =>
        new(name, usual, allowed, about, values);
}

/// <summary>A setting that is one of some words.</summary>
internal sealed class ChoiceSetting<TConfig, TValue>(
    string name, string about, ImmutableArray<(string Word, TValue Value)> choices,
    Func<TConfig, TValue> get, Func<TConfig, TValue, TConfig> set) : Setting<TConfig>(name, about)
{
    private ImmutableArray<string> Words => [.. choices.Select(choice => choice.Word)];

    public override SettingText Describe(TConfig defaults) => Describe(
        choices.First(choice => Equals(choice.Value, get(defaults))).Word, string.Join(" or ", Words), Words);

    internal override TConfig Read(TConfig config, string? text, out string? allowed)
    {
        var index = text is null ? -1 : Words.IndexOf(text);
        allowed = text is not null && index < 0 ? string.Join(" or ", Words) : null;
        return index < 0 ? config : set(config, choices[index].Value);
    }
}

/// <param name="Setting">The one that it is; "" if it is computed from several, and null if it is fixed.
/// </param>
internal sealed record SettingBound<TConfig, TValue>(Func<TConfig, TValue> Of, string? Setting);

/// <summary>A number or a duration within bounds. It is null if it is not given and has no default.</summary>
internal sealed class RangeSetting<TConfig, TValue>(
    string name, string about, SettingSyntax<TValue> syntax, Func<TConfig, TValue?> get,
    Func<TConfig, TValue, TConfig> set, SettingBound<TConfig, TValue> min, SettingBound<TConfig, TValue> max)
    : Setting<TConfig>(name, about)
    where TValue : struct, IComparable<TValue>
{
    internal override IEnumerable<string> Needs => new[] { min.Setting, max.Setting }.OfType<string>();

    public override SettingText Describe(TConfig defaults)
    {
        var (least, most) = (syntax.Write(min.Of(defaults)), syntax.Write(max.Of(defaults)));
        return Describe(
            get(defaults) is { } usual ? syntax.Write(usual) : "none",
            $"{Named(min) ?? least} to {Named(max) ?? most}",
            [least, most]);

        static string? Named(SettingBound<TConfig, TValue> bound) =>
            bound.Setting is null or "" ? null : $"`{bound.Setting}`";
    }

    internal override TConfig Read(TConfig config, string? text, out string? allowed)
    {
        var (least, most) = (min.Of(config), max.Of(config));
        var given = text is null ? null : syntax.Parse(text);
        if (given?.CompareTo(least) < 0 || given?.CompareTo(most) > 0) given = null;
        allowed = text is not null && given is null
            ? string.Create(CultureInfo.InvariantCulture, $"{syntax.Grammar} from {least} to {most}")
            : null;
        if ((given ?? get(config)) is not { } value) return config;
        return set(config, value.CompareTo(least) < 0 ? least : value.CompareTo(most) > 0 ? most : value);
    }
}
