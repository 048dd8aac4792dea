namespace Hyperscale.Det.Sim.Search.Coyote.Scheduling;

/// <summary>What Coyote searches. With the same seed and bounds, only Coyote's choices make its runs
/// differ.</summary>
/// <param name="Name">Unique among all suites.</param>
internal abstract record TestProgram(string Name)
{
    /// <inheritdoc cref="Small.Rules.Bug"/>
    public Func<object, object?>? EffectBug { get; init; }

    /// <summary>The monitor that alone judges a program with a planted bug; null without such a
    /// bug.</summary>
    public string? OnlyJudge { get; init; }

    public abstract ActorWorld Create(Stage stage);
}
