namespace Hyperscale.Det.Kernel.Wire;

/// <summary>Declares a numbered field of an <see cref="EncodedAttribute"/> record.</summary>
/// <remarks>A number belongs to one field for ever, also after the field is gone. Each text and list needs a
/// bound. A property without this attribute is not sent. To add a field that older releases do not send, use
/// a property, a nullable parameter, or <c>Presence.Optional</c>.</remarks>
/// <param name="number">Never use it for something else, also after the field is gone.</param>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Property)]
public sealed class FieldAttribute(int number, Presence presence = Presence.Usual) : Attribute
{
    public int Number { get; } = number;

    public Presence Presence { get; } = presence;

    /// <summary>What faults call the field; by default the name of its member.</summary>
    public string? Name { get; set; }

    /// <summary>The smallest number that a reader accepts; 0 by default.</summary>
    public long Min { get; set; }

    /// <summary>The largest number or length that a reader accepts. Texts and bytes must have one. By default
    /// a number may be as large as its type allows, and an enum may be any of its members.</summary>
    public long Max { get; set; }

    /// <summary>The most elements that a reader accepts. A list must have it.</summary>
    public int CountMax { get; set; }

    /// <summary>Whether the writer makes a value fit its bounds. A text or list keeps its start.</summary>
    public bool IsClipped { get; set; }

    /// <summary>The value of an optional number or flag that is not written, as code. By default it is that
    /// of the member's <c>[JobField]</c>, or zero.</summary>
    public string? Default { get; set; }

    /// <summary>Whether the fields of a record stand among those of its owner. Its field 1 gets this number,
    /// and the others follow. If the record may be null, its field 1 must be required.</summary>
    public bool IsFlat { get; set; }

    /// <summary>Whether the value takes several fields. The codec's method <c>WriteX</c> writes them for the
    /// member <c>X</c>, and its struct <c>OtherFields</c> reads them.</summary>
    public bool IsByHand { get; set; }

    /// <summary>Whether a duration and its bounds are in milliseconds, not in nanoseconds.</summary>
    public bool InMilliseconds { get; set; }

    /// <summary>The field that this one is written after. By default fields go in the order of their
    /// numbers.</summary>
    public int After { get; set; }

    /// <summary>A class with a static method that writes the value, one that reads it, or both.</summary>
    /// <remarks><c>Write(writer, value)</c> and <c>Read(ref reader)</c> handle nested fields.
    /// <c>Write(writer, number, value)</c> and <c>Read(ref reader, name)</c> handle the field
    /// itself.</remarks>
    public Type? Codec { get; set; }
}

/// <summary>When a field is written, and whether a reader needs it.</summary>
public enum Presence
{
    /// <summary>Required for a parameter that is no list and is never null; otherwise optional.</summary>
    Usual,

    /// <summary>Always written. A reader refuses a record without it.</summary>
    Required,

    /// <summary>Left out if it is null, zero, false or empty.</summary>
    Optional,

    /// <summary>Always written, but a reader does without it.</summary>
    Written,
}
