using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Hyperscale.Det.Sim.Cluster;

/// <summary>The message of a broken rule. Its parts are evaluated only if the rule is broken.</summary>
[InterpolatedStringHandler]
public readonly struct FailureText
{
    private readonly StringBuilder? _text;

    public FailureText(int literalLength, int formattedCount, bool holds, out bool isNeeded)
    {
        isNeeded = !holds;
        if (isNeeded) _text = new StringBuilder(literalLength + formattedCount);
    }

    public void AppendLiteral(string text) => _text!.Append(text);

    public void AppendFormatted(object? value, string? format = null) => _text!.Append(
        value is IFormattable number ? number.ToString(format, CultureInfo.InvariantCulture) : value);

    public override string ToString() => $"{_text}";
}
