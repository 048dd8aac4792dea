using Hyperscale.Det.Scenarios;

namespace Hyperscale.Det.Shell.Generator.Loop;

/// <summary>A user that may have to go through a setup before a run.</summary>
internal interface ISessionUser
{
    /// <summary>Null if its workflow has no setup.</summary>
    UserSession? Session { get; }

    /// <summary>Sends the steps of the setup. Its plan hears <see cref="ILoadPlan.OnSetUp"/> if they succeed.
    /// </summary>
    void SetUp(long now);
}
