namespace Hyperscale.Det.Nodes.Client;

/// <summary>What it means to carry a request out.</summary>
public enum RequestEffect : byte
{
    /// <summary>The caller need not know whether it was carried out: a read, or a file for later.</summary>
    Harmless,

    /// <summary>Twice is the same as once: a cancellation, or a submission with its key.</summary>
    RepeatableChange,
}

/// <summary>Why one try at one gate brought no answer.</summary>
public enum TryFault : byte
{
    /// <summary>The request never left this host.</summary>
    Unreached,

    /// <summary>The gate did nothing, and may do it later.</summary>
    Busy,

    /// <summary>The request may have arrived, but nobody says what became of it.</summary>
    Unanswered,

    /// <summary>The gate did nothing, and repeating the request does not help.</summary>
    Refused,

    /// <summary>The gate met an error of its own, maybe after it carried the request out.</summary>
    Crashed,
}
