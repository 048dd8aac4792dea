using System.Collections;
using Hyperscale.Det.Jobs.Scenarios.Formulas;

namespace Hyperscale.Det.Jobs.Scenarios;

/// <summary>The values of one user by their numbers. As a list, it has their texts.</summary>
internal sealed class SlotValues(TypedValue[] typed) : IReadOnlyList<string>
{
    public TypedValue[] Typed => typed;

    public int Count => typed.Length;

    public string this[int slot] => typed[slot].Text;

    /// <summary>A text that is one placeholder has the type of its value.</summary>
    public TypedValue Of(SlotText text) => text.Parts switch
    {
        [{ Text: { } known } part] => new(known, part.Kind),
        [var part] => typed[part.Slot],
        _ => text.Fill(this),
    };

    public SlotValues Copy() => new([.. typed]);

    public IEnumerator<string> GetEnumerator() => typed.Select(value => value.Text).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
