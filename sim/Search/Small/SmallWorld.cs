using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Search.Small;

/// <summary>One thing that can happen next, such as <c>deliver 0>1</c> or <c>crash 2</c>.</summary>
/// <param name="Weight">How often a seed chooses it, compared with the others.</param>
/// <param name="Act">Gets random numbers that only this kind of move uses.</param>
/// <param name="Nodes">Those that it needs. A seed lets some of them stand still for a while.</param>
internal sealed record Move(
    string Name, int Weight, Func<bool> IsPossible, Action<Rng> Act, params int[] Nodes);

/// <summary>A few machines, and rules that know the truth about them. The world only offers
/// moves. A seed or a file chooses among them, and the same rules judge both.</summary>
/// <remarks>To add one, offer its moves, and list it in <see cref="SmallProfile.All"/>. Write its model from
/// the manual, and not from the code. Each move has random numbers of its own, so that it stays the same when
/// <c>shrink</c> removes others.</remarks>
internal abstract class SmallWorld(Rules rules)
{
    private readonly List<Move> _moves = [];

    public Rules Rules => rules;

    public IReadOnlyList<Move> Moves => _moves;

    /// <summary>The most moves that a run has.</summary>
    public abstract int Length { get; }

    /// <summary>Whether it has done all its work, so that more moves would show nothing.</summary>
    public virtual bool IsDone => false;

    /// <summary>What its seed has drawn, for a person.</summary>
    public abstract string Settings { get; }

    public abstract Instant Now { get; }

    /// <summary>Ends all faults, and judges what must follow from that.</summary>
    public abstract void Finish();

    public abstract void AddTo(ref Fingerprint fingerprint);

    protected void Offer(
        string name, int weight, Func<bool> isPossible, Action<Rng> act, params int[] nodes) =>
        _moves.Add(new Move(name, weight, isPossible, act, nodes));

    protected void Offer(string name, int weight, Action<Rng> act) => Offer(name, weight, () => true, act);
}
