using System.Collections.Immutable;

namespace Hyperscale.Det.Jobs;

/// <summary>A part of the time of a request. New ones are added at the end, because results are stored with
/// them.</summary>
public enum Phase : byte
{
    /// <summary>Until the server's address is known; only for a request that needs a new
    /// connection.</summary>
    Lookup,

    /// <summary>Until the connection is made, with the tunnel through a proxy.</summary>
    Connecting,
    Tls,

    /// <summary>From the start of sending to the first byte of the response.</summary>
    Waiting,

    /// <summary>From the first byte of the response to the last.</summary>
    Receiving,

    /// <summary>From the start of the request to the first event of a streamed answer.</summary>
    FirstEvent,
    BetweenEvents,

    /// <summary>From the beginning of a run to the end of its last request.</summary>
    Run,

    /// <summary>The latencies of a step's request and of its redirects together.</summary>
    WithRedirects,
}

/// <summary>What job files and results call the phases.</summary>
public static class PhaseNames
{
    /// <summary>Those of one request.</summary>
    public static readonly ImmutableArray<Phase> All =
    [
        Phase.Lookup, Phase.Connecting, Phase.Tls, Phase.Waiting, Phase.Receiving, Phase.FirstEvent,
        Phase.BetweenEvents,
    ];

    /// <summary>Those that span several requests.</summary>
    public static readonly ImmutableArray<Phase> Spans = [Phase.Run, Phase.WithRedirects];

    public static readonly ImmutableArray<Phase> Timed = [.. All, .. Spans];

    public static string Of(Phase phase) => phase switch
    {
        Phase.Lookup => "lookup",
        Phase.Connecting => "connecting",
        Phase.Tls => "tls",
        Phase.Waiting => "waiting",
        Phase.Receiving => "receiving",
        Phase.FirstEvent => "firstEvent",
        Phase.BetweenEvents => "betweenEvents",
        Phase.Run => "run",
        Phase.WithRedirects => "withRedirects",
    };
}
