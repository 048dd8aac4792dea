namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>What can happen to a descriptor; several at once.</summary>
[Flags]
internal enum DescriptorEvents
{
    None = 0,
    Readable = 1,
    Writable = 4,
    Failed = 8,
    HungUp = 16,

    /// <summary>The other end sends nothing more.</summary>
    Ended = 0x2000,
}
