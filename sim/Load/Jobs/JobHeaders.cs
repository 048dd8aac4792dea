namespace Hyperscale.Det.Sim.Load.Jobs;

/// <summary>The headers by which a log tells users, runs and drawn values apart.</summary>
internal static class JobHeaders
{
    /// <summary>Has <c>${vu}</c>. A workflow without it has one request, and follows no redirect.</summary>
    public const string User = "X-User";

    /// <summary>Has <c>${run}</c>.</summary>
    public const string Run = "X-Run";

    /// <summary>Stands before the name of a drawn value. For a data file, it has the row's <c>id</c>.
    /// </summary>
    public const string Value = "X-Value-";
}
