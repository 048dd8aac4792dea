namespace Hyperscale.Det.Shell.Io.Transport;

/// <summary>Another process keeps this node's id, so this one stops.</summary>
public sealed class IdTakenException(string reason) : Exception(reason);
