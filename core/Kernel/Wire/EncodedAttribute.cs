namespace Hyperscale.Det.Kernel.Wire;

/// <summary>Has the compiler write static <c>Write</c> and <c>Read</c> methods for this partial record, from
/// its <see cref="FieldAttribute"/>s. A method that the record has already is not written.</summary>
/// <remarks>Rules that span fields go into a method <c>AfterRead(ref FieldReader)</c>. It runs if all fields
/// were valid. It reports a fault to the reader, and may return a corrected value.</remarks>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class EncodedAttribute : Attribute
{
    public EncodedAttribute()
    {
    }

    /// <summary>For an abstract record with one derived record for each kind. It gets <c>KindOf</c>,
    /// <c>WriteFields</c> and <c>ReadFields</c>; their caller writes and reads the kind.</summary>
    /// <param name="kinds">An enum with a member that is named like each derived record.</param>
    public EncodedAttribute(Type kinds) => Kinds = kinds;

    public Type? Kinds { get; }

    /// <summary>The record, if its codec needs what its own folder may not use. The marked class gets
    /// <c>WriteFields</c> and <c>ReadFields</c> for it.</summary>
    public Type? Of { get; set; }

    /// <summary>Whether a reader takes every number and length. Only for journals, which must give back
    /// whatever a host has told its node.</summary>
    public bool IsUnbounded { get; set; }
}

/// <summary>Leaves a parameter or a derived record out of a generated codec. Such a parameter is read as its
/// default, and <c>AfterRead</c> can set it.</summary>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Class)]
public sealed class NotEncodedAttribute : Attribute;
