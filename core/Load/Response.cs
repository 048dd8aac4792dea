using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>A whole response to a request.</summary>
/// <param name="Bytes">Of the body.</param>
/// <param name="At">When its last byte came.</param>
public readonly record struct Response(int Status, long Bytes, Duration Latency, Instant At);

/// <summary>What is wrong with a response, apart from the rules of its step.</summary>
/// <param name="Whole">Fails the step, whatever its rules say.</param>
/// <param name="Body">Why the rules cannot see the body; it fails the step too.</param>
/// <param name="Hint">May explain why a rule has failed.</param>
public readonly record struct ResponseFaults(string? Whole, string? Body, string? Hint)
{
    /// <summary>The error of the step; null for none.</summary>
    /// <param name="ofRules">The error that its status, checks and extracts give.</param>
    public string? ErrorWith(string? ofRules)
    {
        if (Whole is not null) return Whole;
        if (ofRules is null) return Body;
        return (Body ?? Hint) is { } reason ? $"{ofRules} ({reason})" : ofRules;
    }
}
