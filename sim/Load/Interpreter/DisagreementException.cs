namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>The log has something that the job file does not explain. It ends the walk of that user.
/// </summary>
/// <param name="isAboutValue">Whether a value is wrong or wrongly escaped, in the right request.</param>
internal sealed class DisagreementException(string message, bool isAboutValue = false) : Exception(message)
{
    public bool IsAboutValue => isAboutValue;

    /// <param name="template">What the job file says; null if it has no such thing.</param>
    public static DisagreementException Of(
        string what, string? template, string? got, UserValues values) => new(
        $"{what} must mean {Texts.Shown(template is null ? null : values.Fill(template))}, "
            + $"but is {Texts.Shown(got)}",
        template is not null && values.HasAwkward(template));
}
