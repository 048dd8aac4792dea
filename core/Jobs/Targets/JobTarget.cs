namespace Hyperscale.Det.Jobs.Targets;

/// <summary>The targets that are not the address of a server.</summary>
public static class JobTarget
{
    /// <summary>Asks the command to start the built-in test server, and to use its URL.</summary>
    public const string BuiltIn = "builtin";

    /// <summary>Takes the place of a target where a job is only checked.</summary>
    public const string StandIn = $"http://{StandInHost}";

    internal const string StandInHost = "target.invalid";
}
