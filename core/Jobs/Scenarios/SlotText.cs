using System.Collections.Immutable;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>A text with the numbers of values in it.</summary>
public readonly record struct SlotText(ImmutableArray<SlotPart> Parts)
{
    public static SlotText Of(string text) => new([new SlotPart(text, -1, IsValue: false)]);

    /// <summary>The text, if it has no values.</summary>
    public string? Fixed => Parts.All(part => part.Text is not null)
        ? string.Concat(Parts.Select(part => part.Text))
        : null;

    public string Fill(IReadOnlyList<string> values) => Parts.Length switch
    {
        0 => "",
        1 => Parts[0].In(values),
        _ => string.Concat(Parts.Select(part => part.In(values))),
    };
}

/// <summary>A text that is known before, or the number of a value.</summary>
/// <param name="IsValue">Whether it stands for a placeholder, also if its text is known: then it is
/// escaped for its place.</param>
public readonly record struct SlotPart(string? Text, int Slot, bool IsValue)
{
    /// <summary>Of a value that is known before.</summary>
    public ValueKind Kind { get; init; }

    public string In(IReadOnlyList<string> values) => Text ?? values[Slot];
}
