using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Foundations.Files;

public enum FileWord : byte
{
    /// <summary>Send me the piece at this offset.</summary>
    Asked,

    /// <summary>Here is a piece.</summary>
    Sent,

    /// <summary>I do not have this file.</summary>
    Missing,

    /// <summary>Please keep a copy of this file; I have it.</summary>
    Offered,

    /// <summary>I have this file on disk.</summary>
    Kept,
}

/// <summary>What nodes tell each other about a file.</summary>
[Encoded]
public sealed partial record FileMessage(
    [Field(1)] FileWord Word,
    [Field(2)] FileId File,
    [Field(3, Max = FileLimits.BytesMax)] long Offset = 0,
    [Field(4, Presence.Optional, Max = FileLimits.PieceBytes)] ReadOnlyMemory<byte> Piece = default)
{
    public override string ToString() => $"{Word} {File.Sha256[..8]} at {Offset}";
}
