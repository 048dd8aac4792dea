namespace Hyperscale.Det.Protocol;

/// <summary>The reasons with which managers refuse a slot that they have never reserved.
/// Gates read them, so they must never change.</summary>
public static class UnknownSlots
{
    public const string Started = "the start came without a reservation";
    public const string Cancelled = "cancelled before it was reserved";
}
