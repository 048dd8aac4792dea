namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>The type that a value gets where it is made.</summary>
public enum ValueKind : byte
{
    /// <summary>Its source has no types, as a header or a CSV file. It is what it looks like.</summary>
    Text,

    /// <summary>A string, also if it looks like a number.</summary>
    Quoted,

    /// <summary>A number, a boolean, a list or an object, written as JSON.</summary>
    Json,
}

/// <summary>A value of a user. A null is an empty <see cref="ValueKind.Text"/>.</summary>
public readonly record struct TypedValue(string Text, ValueKind Kind = ValueKind.Text)
{
    public static implicit operator TypedValue(string text) => new(text);
}
