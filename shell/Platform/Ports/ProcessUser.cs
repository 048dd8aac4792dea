namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>A user of this host.</summary>
/// <param name="Groups">All groups of the user, also the first one.</param>
public sealed record ProcessUser(uint Id, uint Group, IReadOnlyList<uint> Groups, string Home);
