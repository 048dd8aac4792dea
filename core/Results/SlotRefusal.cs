namespace Hyperscale.Det.Results;

/// <summary>A datacenter's refusal of a slot.</summary>
public sealed record SlotRefusal(string Datacenter, string Reason);
