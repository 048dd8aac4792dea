using System.Runtime.CompilerServices;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes.Gate.Calls;

/// <summary>How a gate refuses requests.</summary>
internal static class Refusals
{
    public const string TooManyRequests = "this gate has too many open requests";
    public const string TooManySubmissions = "this gate gets more submissions than it can take";
    public const string SlowDisk = "the gate's disk cannot keep up";
    public const string Stopping = "this gate is stopping";

    /// <summary>When a client that was turned away may ask again.</summary>
    public static readonly Duration RetryAfter = Duration.FromSeconds(1);

    /// <summary>Refuses a request that may succeed later.</summary>
    public static NodeVerdict TurnAway(this Turn turn, Caller caller, string reason)
    {
        turn.Answer(caller, new ClientResponse.Unavailable(reason, RetryAfter));
        return NodeVerdict.Overloaded;
    }

    /// <summary>The same for a request that may have been at another gate before.</summary>
    public static NodeVerdict TurnAway(this Turn turn, Asked asked, string reason)
    {
        turn.Answer(asked, new ClientResponse.Unavailable(reason, RetryAfter));
        return NodeVerdict.Overloaded;
    }

    /// <summary>Never says that nothing was done if another gate may have carried the request out.</summary>
    public static void Answer(
        this Turn turn, Asked asked, ClientResponse response,
        [CallerFilePath] string file = "", [CallerLineNumber] int line = 0) => turn.Answer(
        asked.Caller,
        asked.MayBeDone
            && asked.Request is ClientRequest.SubmitJob or ClientRequest.CancelJob { OnlyOwner: null }
            && WhyRefused(response) is { } reason
            ? new ClientResponse.OutcomeUnknown(reason)
            : response,
        file, line);

    /// <summary>Refuses a job that the cluster cannot run.</summary>
    public static NodeVerdict RefuseJob(
        this Turn turn, Asked asked, JobSpec spec, IReadOnlyList<JobFault> faults)
    {
        turn.Tell(new TelemetryEvent.JobRefused(spec.Name, $"{faults[0].Path} {faults[0].Message}"));
        turn.Answer(asked, new ClientResponse.Invalid(faults));
        return NodeVerdict.Refused;
    }

    // A job can be invalid only for now, for example while workers are down.
    private static string? WhyRefused(ClientResponse response) => response switch
    {
        ClientResponse.Unavailable unavailable => unavailable.Reason,
        ClientResponse.Invalid { Faults: [var fault, ..] } => fault.Message,
        _ => null,
    };
}
