using System.Net;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Joining;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Where the HTTP API listens and what it bounds.</summary>
/// <param name="Endpoint">Port 0 takes a free one.</param>
public sealed record ApiOptions(IPEndPoint Endpoint)
{
    /// <summary>The gate's certificate for HTTPS; null for HTTP.</summary>
    internal NodeCertificates? Certificates { get; init; }

    /// <summary>Lets workers join; null if none may.</summary>
    internal WorkerAdmission? Admission { get; init; }

    /// <summary>Routes that only this gate has.</summary>
    internal IReadOnlyList<ApiRoute> MoreRoutes { get; init; } = [];

    /// <summary>The built-in target of <c>dev</c>; null for other clusters.</summary>
    internal Uri? TestTarget { get; init; }

    /// <summary>Chooses requests whose connection is closed without a response; null for none.</summary>
    internal Func<HttpRequest, bool>? Drops { get; init; }

    /// <summary>Who may use the API; null for the node's own user.</summary>
    public AccessTokens? Tokens { get; init; }

    /// <summary>Whether everybody may use an API without tokens.</summary>
    public bool IsOpen { get; init; }

    /// <summary>What the node's own user shows where the system cannot name it; null where it can.</summary>
    internal string? OwnSecret { get; init; }

    /// <summary>Where jobs may send load; null for everywhere.</summary>
    public AllowedTargets? AllowedTargets { get; init; }

    /// <summary>By which the limits of tokens count.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The gate's data, whose backups are watched; null if nobody is to back it up.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>How often a gate counts the cluster's problems for its metrics; null for never.</summary>
    public TimeSpan? StatusInterval { get; init; }

    /// <summary>Longest job file.</summary>
    public int BodyBytesMax { get; init; } = JobLimits.SpecBytesMax;

    /// <summary>Job files of all requests together that are in memory at once.</summary>
    public long BodyBytesTotalMax { get; init; } = 64 * 1024 * 1024;

    /// <summary>Open connections, each with one request at a time. At the bound, an old one is closed for
    /// each new one.</summary>
    public int ConnectionsMax { get; init; } = 2048;

    /// <summary>Submissions that may wait for the gate. Further ones are refused unread, which costs
    /// little.</summary>
    public int SubmissionsMax { get; init; } = 1024;

    /// <summary>How long a client may take for its headers, and how long it may send a body more slowly than
    /// <see cref="SendBytesPerSecondMin"/>; more than one second.</summary>
    public TimeSpan SendGrace { get; init; } = TimeSpan.FromSeconds(10);

    public int SendBytesPerSecondMin { get; init; } = 4096;

    /// <summary>Readers of job events at once.</summary>
    public int EventStreamsMax { get; init; } = 512;

    /// <summary>Longest wait for the gate's answer; a watch may take twice as long. The gate's own deadlines
    /// are shorter: this one ends a wait for a gate that hangs.</summary>
    public TimeSpan AskWithin { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How much longer a submission with a key may take: as long as the gate has it wait for its
    /// answer.</summary>
    public TimeSpan PendingWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Silence on an event stream after which a comment shows that it lives.</summary>
    public TimeSpan KeepAlive { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Least time between two events of one stream; changes in between appear as one.</summary>
    public TimeSpan EventInterval { get; init; } = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a client may take to read an answer or one event before it is cut off.</summary>
    public TimeSpan ReadWithin { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>How long a job's owner may be out of reach before its event streams end.</summary>
    public TimeSpan OutageWithin { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long open requests may take to end when the server stops.</summary>
    public TimeSpan StopWithin { get; init; } = TimeSpan.FromSeconds(2);
}

/// <summary>The HTTP API's address cannot be used; the message names it and says what to do.</summary>
public sealed class ApiListenException(string message, Exception cause) : IOException(message, cause);
