using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Servers;

/// <summary>How all servers of a world behave. The defaults answer everything, and keep every connection.
/// </summary>
internal sealed record ServerPlan
{
    /// <summary>From a whole request to the head of its response.</summary>
    public Duration Latency { get; init; } = Duration.FromMilliseconds(20);

    /// <summary>A response takes up to so much longer.</summary>
    public Duration Spread { get; init; }

    /// <summary>Requests a second of all servers together; null for no limit. Further ones wait.</summary>
    public int? Capacity { get; init; }

    /// <summary>Whether a request gets 503 in place of a long wait.</summary>
    public bool ShedsLoad { get; init; }

    public IReadOnlyList<StepFault> Steps { get; init; } = [];

    /// <summary>A body follows its head by up to so much.</summary>
    public Duration BodyDelay { get; init; }

    /// <summary>A stream ends so long after its last piece.</summary>
    public Duration EndDelay { get; init; } = Duration.FromMilliseconds(1);

    /// <summary>A request with a longer body gets 413 as soon as its head is there.</summary>
    public int? BodyBytesMax { get; init; }

    /// <summary>After which an idle connection is closed; null for never.</summary>
    public Duration? IdleTimeout { get; init; }

    /// <summary>How often it closes an idle connection just when the next request leaves the generator.
    /// </summary>
    public int CrossingsPerMille { get; init; }

    /// <summary>Of one connection; null for no limit.</summary>
    public int? RequestsMax { get; init; }

    /// <summary>Whether it tells of these two limits before the close. HTTP/2 always tells of the second.
    /// </summary>
    public bool AnnouncesClose { get; init; } = true;

    /// <summary>Whether it tells its timeout only to requests that ask to keep the connection, as Apache
    /// does.</summary>
    public bool IsTerse { get; init; }

    /// <summary>Whether it says 408 when it closes an idle connection of HTTP/1.1.</summary>
    public bool Says408 { get; init; }

    /// <summary>How often a response uses what its protocol allows and few servers do: interim responses,
    /// trailers, padding, pings, fragments, and chunks for a short body.</summary>
    public int RaritiesPerMille { get; init; }

    /// <summary>How often only the close ends a response of HTTP/1.1.</summary>
    public int UntilClosePerMille { get; init; }

    /// <summary>Whether the proxy closes after each response, and does not say so.</summary>
    public bool ProxyCloses { get; init; }

    public int StreamsMax { get; init; } = 100;

    /// <summary>Of the flow control of a stream.</summary>
    public int WindowBytes { get; init; } = 1 << 20;

    public int HeaderTableBytes { get; init; } = 4096;

    /// <summary>After so many resets of streams it takes a connection for an attack.</summary>
    public int ResetsMax { get; init; } = 1000;
}

/// <summary>Makes one step worse.</summary>
/// <param name="Step">As the header of its requests names it.</param>
/// <param name="Extra">Is added to its latency.</param>
/// <param name="ErrorsPerMille">How often it gets 500.</param>
internal sealed record StepFault(string Step, Duration Extra, int ErrorsPerMille);
