using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Checkers.Traffic;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers;

/// <summary>No target gets more than the planned rate or users, and a healthy one gets all of it at every
/// moment. The addresses of a name get even shares of the connections.</summary>
internal sealed class Shape : ILoadChecker
{
    private static readonly Duration SampleInterval = Duration.FromMilliseconds(50);

    // A loop that is less behind still sends all that is due.
    private static readonly Duration LatenessMax = Duration.FromSeconds(1);

    public string Name => "shape";

    public long Judged { get; private set; }

    public string? Check(LoadOutcome outcome)
    {
        var generators = GeneratorTraffic.Of(outcome);
        return generators.SelectMany(generator => OfLoad(generator).Concat(OfAddresses(generator)))
            .Concat(OfFirstAddresses(generators)).FirstOrDefault();
    }

    private static IEnumerable<string> OfFirstAddresses(List<GeneratorTraffic> generators)
    {
        foreach (var workers in generators.GroupBy(generator => generator.Life.Workflow))
        {
            var workflow = workers.First().Workflow;
            // One that got no socket for its first address has gone on to the next.
            var firsts = workers.Where(one => one.Kernel.Shortages == 0)
                .SelectMany(one => one.Connections.DistinctBy(connection => connection.Host));
            foreach (var ofName in firsts.GroupBy(connection => connection.Host))
            {
                var found =
                    workers.SelectMany(one => one.LookUps).Where(one => one.Name == ofName.Key).ToList();
                var addresses = found[0].Addresses;
                if (found.TrueForAll(one => one.Addresses.SequenceEqual(addresses))
                    && addresses.Count(IsPreferred) >= workflow.Datacenters * workflow.Part.Count
                    && ofName.DistinctBy(connection => connection.Address).Count() < ofName.Count())
                    yield return $"two workers of '{workers.Key}' begin at the same address of {ofName.Key}";
            }
        }
    }

    private static IEnumerable<string> OfDrops(GeneratorTraffic generator)
    {
        var dropped = generator.Stats.Dropped;
        if (!generator.Life.IsStopped && dropped > generator.ErrorsOf("not sent: ").Sum(error => error.Count))
            yield return $"{generator} has dropped {dropped} requests, and does not say why for all";
        if (generator.ErrorsOf("not sent: the load generator could not") is [var late]
            && generator.LongestStall < LatenessMax)
            yield return $"{generator} has dropped {late.Count} runs as late without a long stall";
        if (generator.Workflow.MaxVus is null && generator.ErrorsOf("not sent: all ") is [var busy])
            yield return $"{generator} has dropped {busy.Count} runs, although it may have more users";
    }

    private static bool IsPreferred(string address) => !address.Contains(':', StringComparison.Ordinal);

    private IEnumerable<string> OfLoad(GeneratorTraffic generator)
    {
        var (workflow, stats) = (generator.Workflow, generator.Stats);
        if (workflow.IsOnce) yield break;
        var end = generator.Life.Began + workflow.Duration;
        // Only an iteration that has begun may go on.
        if ((After(generator.Requests, end + (workflow.GracefulStop ?? Duration.Zero))
            ?? After(generator.Opener?.Requests ?? [], end)) is { } late)
            yield return $"{late} began after the end of its workflow";
        foreach (var fault in OfDrops(generator)) yield return fault;
        if (generator.Opener is not { } opener) yield break;
        // What a server has not taken can come again.
        var runs = opener.Requests.FindAll(request => request.Fate != Fate.Untaken);
        // The errors and drops of a warm-up are in no report.
        var isHealthy = workflow is { WarmUp: null, Iterations: null }
            && generator is { UnsentMax: 0, Life.IsStopped: false }
            && stats is { Dropped: 0, Unsent: null or { Runs: 0 } } && generator.Kernel.Shortages == 0;
        // A run can wait for the login of its user.
        var isPrompt = !generator.Steps[0].IsSetup && opener.Stats.Requests == runs.Count;
        var faults = workflow.Rate is null
            ? OfUsersMax(generator, runs).Concat(isHealthy ? OfUsersMin(generator) : [])
            : OfRate(generator, runs, isHealthy && isPrompt);
        foreach (var fault in faults) yield return fault;

        WireRequest? After(List<WireRequest> requests, Instant at) =>
            requests.Find(request => generator.Since(request.Earliest) > generator.Resumed(at));
    }

    private IEnumerable<string> OfRate(GeneratorTraffic generator, List<WireRequest> runs, bool isHealthy)
    {
        var (plan, began) = (new PlannedLoad(generator.Workflow), generator.Life.Began);
        Judged += runs.Count;
        foreach (var (number, run) in runs.Index())
        {
            if (number >= plan.RunsBefore(run.Sent.At - began).Most)
                yield return $"{run} is run {number + 1} of {generator}, and was not due yet";
        }

        if (!isHealthy) yield break;
        foreach (var (number, run) in runs.OrderBy(one => one.Earliest).Index())
        {
            if (number < plan.RunsBefore(generator.Since(run.Earliest) - began).Least)
                yield return $"{run} is run {number + 1} of {generator}, and was due sooner";
        }
    }

    private IEnumerable<string> OfUsersMax(GeneratorTraffic generator, List<WireRequest> runs)
    {
        var (plan, began) = (new PlannedLoad(generator.Workflow), generator.Life.Began);
        var (open, opener) = (new List<WireRequest>(), generator.Opener!);
        Judged += runs.Count;
        foreach (var run in runs)
        {
            // A step can leave its stream as soon as it has the head.
            open.RemoveAll(other => other.Done.At <= run.Sent.At
                || (opener.IsStream && other.Head?.Read?.At <= run.Sent.At)
                || run.Sent.At - other.Earliest >= opener.Timeout);
            open.Add(run);
            // A held ramp is behind its plan.
            var from = generator.Life.WasHeld ? began : generator.Since(open.Min(one => one.Earliest));
            var most = plan.UsersBetween(from - began, run.Sent.At - began).Most;
            if (open.Count > most)
                yield return $"with {run}, {generator} has {open.Count} users; planned are {most}";
        }
    }

    // A user is busy from the beginning of each request to the end of its think time.
    private IEnumerable<string> OfUsersMin(GeneratorTraffic generator)
    {
        if (generator.ErrorKinds.Any() || generator.Workflow.UsesWebSockets || generator.Life.WasHeld)
            yield break;
        // The rule requests judges the pauses of a pace.
        if (generator.Workflow.Pace is not null) yield break;
        // A user whose new session is refused waits before it logs in again, also if its step expects that.
        var refusals = generator.Workflow.Scenario?.SetupAgain?.Statuses ?? [];
        if (generator.Requests.Exists(request => refusals.Contains(request.Status))) yield break;
        var (plan, began) = (new PlannedLoad(generator.Workflow), generator.Life.Began);
        List<(Instant From, Instant To)> busy =
        [
            .. generator.Steps.SelectMany(step => step.Requests.Select(request => (
                generator.Since(request.Earliest),
                generator.Resumed(
                    generator.Resumed(request.Done.Turn.Ended) + LongestThink(step.Spec))))),
        ];
        var end = began + generator.Workflow.Duration;
        for (var at = began + SampleInterval; generator.Resumed(at) < end; at += SampleInterval)
        {
            Judged++;
            var least = plan.UsersBetween(generator.Since(at) - began, generator.Resumed(at) - began).Least;
            var users = busy.Count(one => one.From <= at && at <= one.To);
            if (users < least) yield return $"at {at}, {generator} has {users} users; planned are {least}";
        }
    }

    // A new connection goes to the address with the fewest, and a brief one to the address whose turn it is.
    private IEnumerable<string> OfAddresses(GeneratorTraffic generator)
    {
        if (generator.Kernel.Shortages > 0) yield break;
        foreach (var ofName in generator.Connections.GroupBy(connection => connection.Host))
        {
            var found = generator.AddressesOf(ofName.Key);
            var earlier = new List<WireConnection>();
            foreach (var connection in ofName)
            {
                var now = connection.Began.At;
                // An address that has failed is avoided.
                if (earlier.Exists(one => one.HasLostSyn || (one.Requests is [] && one.Closed!.At <= now)))
                    break;
                var addresses =
                    found.FindLast(one => one.Answered <= now)!.Addresses.Where(IsPreferred).ToList();
                var isSettled = !found.Exists(one => one.Answered <= now
                    && one.Answered >= connection.Began.Turn.Began && one != found[0]);
                if (isSettled && WhyNotThere(connection, addresses, earlier) is { } why)
                    yield return $"{connection} of {generator} goes to {connection.Address}, {why}";
                Judged += addresses.Count > 1 ? 1 : 0;
                earlier.Add(connection);
            }
        }
    }

    // The site asks for a second at most.
    private static Duration LongestThink(StepSpec? step) =>
        step?.Think is { Value: not null } ? Duration.FromSeconds(1) : step?.Think?.To ?? Duration.Zero;

    private static string? WhyNotThere(
        WireConnection connection, List<string> addresses, List<WireConnection> earlier)
    {
        if (!addresses.Contains(connection.Address))
            return "which is none of the addresses that share the load";
        var hasFewest = OpenAt(connection.Address) == addresses.Min(OpenAt);
        var hasTurn = TakenAt(connection.Address) == addresses.Min(TakenAt);
        if (connection.Requests is [{ ClosesConnection: true }])
            return hasTurn ? null : "although it is another's turn";
        // The generator expects a brief one if the user's last connection has carried a single request.
        var mayBeBrief = connection.Requests is [] or [{ Stream: 1 }]
            || earlier.Exists(one => one.Requests.Count == 1 && one.Closed!.At <= connection.Began.At);
        return hasFewest || (hasTurn && mayBeBrief) ? null : "although another address has fewer connections";

        int OpenAt(string address) =>
            earlier.Count(one => one.Address == address && one.Closed!.At > connection.Began.At);

        int TakenAt(string address) => earlier.FindLastIndex(one => one.Address == address);
    }
}
