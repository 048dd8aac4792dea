using System.Globalization;
using System.Numerics;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.RouteLearning;

/// <summary>A class of jobs that are routed alike: the same number of datacenters, about the same cores, and
/// the same datacenter names.</summary>
[Fingerprinted]
public readonly partial record struct JobClass : IHashed
{
    private readonly string? _text;

    private JobClass(string text)
    {
        _text = text;
        Hash = Rng.Mix(Rng.HashText(text));
    }

    /// <summary>For example <c>2x8 prefer east,west</c>: two datacenters with 5 to 8 cores each.</summary>
    public string Text => _text ?? "";

    /// <inheritdoc/>
    public ulong Hash { get; }

    internal static JobClass Of(
        int count, int cores, IReadOnlyList<string> preferred, IReadOnlyList<string> only)
    {
        var bucket = BitOperations.RoundUpToPowerOf2((uint)Math.Max(1, cores));
        var head = string.Create(CultureInfo.InvariantCulture, $"{count}x{bucket}");
        return new JobClass($"{head}{Listed(" prefer ", preferred)}{Listed(" only ", only)}");
    }

    public bool Equals(JobClass other) =>
        Hash == other.Hash && string.Equals(Text, other.Text, StringComparison.Ordinal);

    public override int GetHashCode() => unchecked((int)Hash);

    public override string ToString() => Text;

    private static string Listed(string mark, IReadOnlyList<string> names) => names.Count == 0
        ? ""
        : mark + string.Join(',', names.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
}

/// <summary>What the router must know of a job.</summary>
[Fingerprinted]
public sealed partial class RoutingRequest
{
    private readonly DatacenterName[] _preferred;
    private readonly DatacenterName[] _only;

    /// <param name="count">How many datacenters; at least 1.</param>
    /// <param name="coresRequired">Cores that the job needs at once in each datacenter.</param>
    /// <param name="preferred">Datacenters that come first if they have free cores.</param>
    /// <param name="only">If not empty, only these are used.</param>
    /// <param name="targets">Names of its targets, requests and scripts.</param>
    public RoutingRequest(
        int count,
        int coresRequired,
        IReadOnlyList<string> preferred,
        IReadOnlyList<string> only,
        IReadOnlyList<string>? targets = null)
    {
        Targets = targets ?? [];
        Invariant.Holds(count >= 1);
        (Count, CoresRequired, Preferred, Only) = (count, coresRequired, preferred, only);
        Demand = new PooledCores(coresRequired);
        Class = JobClass.Of(count, coresRequired, preferred, only);
        _preferred = [.. preferred.Select(DatacenterName.Of)];
        _only = [.. only.Select(DatacenterName.Of)];
    }

    public int Count { get; }

    public int CoresRequired { get; }

    /// <summary>The same worker by worker, if the job is known.</summary>
    [field: NotInFingerprint("follows from the job")]
    public ICoreDemand Demand { get; init; }

    public IReadOnlyList<string> Preferred { get; }

    public IReadOnlyList<string> Only { get; }

    public IReadOnlyList<string> Targets { get; }

    /// <summary>Whether the job has latency targets.</summary>
    public bool HasSlo { get; init; }

    /// <inheritdoc cref="SloHealth.RequestLatency.Work"/>
    public long Work { get; init; }

    /// <summary>Where the run was that the job is compared with. No guess takes it out of there.</summary>
    public IReadOnlyList<string> Baseline { get; init; } = [];

    /// <summary>Whether the job would wait in a datacenter that has no workers yet.</summary>
    public bool WaitsForWorkers { get; init; }

    public JobClass Class { get; }

    public bool Prefers(in DatacenterName datacenter) => Contains(_preferred, datacenter);

    public bool Allows(in DatacenterName datacenter) => _only.Length == 0 || Contains(_only, datacenter);

    private static bool Contains(DatacenterName[] names, in DatacenterName datacenter)
    {
        foreach (ref readonly var name in names.AsSpan())
            if (name.Equals(datacenter)) return true;
        return false;
    }
}
