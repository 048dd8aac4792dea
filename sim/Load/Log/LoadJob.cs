namespace Hyperscale.Det.Sim.Load.Log;

/// <summary>What a user submits.</summary>
/// <param name="Text">The job file, as JSON.</param>
/// <param name="Files">The texts of the files that it names.</param>
public sealed record LoadJob(string Text, IReadOnlyDictionary<string, string> Files)
{
    /// <summary>Every request has this header: its workflow, a slash, and its step if it has one.</summary>
    public const string StepHeader = "X-Step";

    /// <summary>The servers that jobs name. Each has port 80, and all run the same site.</summary>
    public static readonly IReadOnlyList<string> Hosts = ["shop.test", "cdn.shop.test", "other.test"];

    /// <summary>As a job names it. A login, if it has one, is accepted.</summary>
    public const string Proxy = "proxy.test:3128";
}
