namespace Hyperscale.Det.Kernel.Ids;

/// <summary>Who waits for an answer: another node, known by its call, or a client of this process, known by
/// its request. <paramref name="From"/> is then the default.</summary>
public readonly record struct Caller(NodeId From, long Id) : IComparable<Caller>
{
    public bool IsLocal => From == default;

    /// <summary>Whether it has submitted a job without an idempotency key.</summary>
    public bool IsKeyless { get; init; }

    public static Caller Local(long requestId) => new(default, requestId);

    public int CompareTo(Caller other)
    {
        var order = From.CompareTo(other.From);
        return order != 0 ? order : Id.CompareTo(other.Id);
    }

    public static bool operator <(Caller a, Caller b) => a.CompareTo(b) < 0;

    public static bool operator >(Caller a, Caller b) => a.CompareTo(b) > 0;

    public static bool operator <=(Caller a, Caller b) => a.CompareTo(b) <= 0;

    public static bool operator >=(Caller a, Caller b) => a.CompareTo(b) >= 0;
}
