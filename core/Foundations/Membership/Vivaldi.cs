using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Foundations.Membership;

public enum VivaldiVerdict : byte
{
    Accepted,

    /// <summary>The peer's coordinate is not finite or out of bounds.</summary>
    InvalidCoordinate,

    /// <summary>Not above zero, or above ten seconds.</summary>
    RttOutOfRange,

    /// <summary>Too many peers are known.</summary>
    TooManyPeers,
}

/// <summary>Learns this node's network coordinate from round trips: Vivaldi with height, adjustment and
/// gravity.</summary>
/// <remarks>It uses only sums, products, quotients and square roots, so that every machine gets the same
/// bits. Sources: Dabek et al., "Vivaldi" (2004); Ledlie et al., "Network coordinates in the wild"
/// (2007).</remarks>
[Fingerprinted]
public sealed partial class Vivaldi
{
    public const int PeersMax = SwimFields.UpdatesMax;

    private const double PositionGain = 0.25;
    private const double ErrorGain = 0.25;

    // The first round trips say the most. Sample n moves the node by up to 10/n of the way, depending on both
    // errors, and never by more than the whole way.
    private const double EarlySamples = 10;

    // Small differences do not matter, but would be large relative to a round trip within a building. So
    // errors are relative to at least this.
    private const double ErrorScaleMinMs = 10;

    // Pulls the coordinate towards the origin, which keeps all coordinates from drifting away together.
    private const double Gravity = 0.01;
    private const double InitialError = 1;
    private const double HeightMinMs = 0.01;
    private const double CoincidentMs = 0.001;
    private const int FilterLength = 5;
    private const int AdjustmentWindow = 20;

    private static readonly Duration RttMax = Duration.FromSeconds(10);

    private readonly SortedMap<NodeId, List<long>> _lastRtts = [];
    private readonly double[] _axes = new double[NetworkCoordinate.Dimensions];
    private readonly double[] _adjustments = new double[AdjustmentWindow];
    private readonly Rng _rng;
    private double _height = HeightMinMs;
    private double _error = InitialError;
    private int _adjustmentAt;

    public Vivaldi(NodeId self, ulong seed)
    {
        _rng = Rng.Stream(seed, "vivaldi", self.Name);
        Own = Coordinate();
    }

    /// <summary>This node's coordinate.</summary>
    [field: NotInFingerprint("follows from the other fields")]
    public NetworkCoordinate Own { get; private set; }

    /// <summary>How many round trips were used.</summary>
    public long Samples { get; private set; }

    /// <summary>Takes a measured round trip to a peer, with the peer's coordinate.</summary>
    public VivaldiVerdict Observe(NodeId peer, NetworkCoordinate theirs, Duration rtt)
    {
        if (!theirs.IsValid) return VivaldiVerdict.InvalidCoordinate;
        if (rtt <= Duration.Zero || rtt > RttMax) return VivaldiVerdict.RttOutOfRange;
        if (!_lastRtts.TryGetValue(peer, out var last))
        {
            if (_lastRtts.Count == PeersMax) return VivaldiVerdict.TooManyPeers;
            _lastRtts.Add(peer, last = new List<long>(FilterLength));
        }

        if (last.Count == FilterLength) last.RemoveAt(0);
        last.Add(rtt.Nanoseconds);
        var rttMs = Median(last) / 1_000_000.0;
        Pull(theirs, rttMs);
        Adjust(theirs, rttMs);
        Samples++;
        Own = Coordinate();
        Invariant.Holds(Own.IsValid);
        return VivaldiVerdict.Accepted;
    }

    /// <summary>Moves the coordinate like a spring. It moves farther if this node's error is large and the
    /// peer's is small.</summary>
    private void Pull(NetworkCoordinate theirs, double rttMs)
    {
        var distance = Own.DistanceTo(theirs);
        var weight = _error / (_error + theirs.Error);
        var wrong = Math.Abs(distance - rttMs) / Math.Max(rttMs, ErrorScaleMinMs);
        _error = Math.Clamp(
            (wrong * ErrorGain * weight) + (_error * (1 - (ErrorGain * weight))),
            NetworkCoordinate.ErrorMin,
            NetworkCoordinate.ErrorMax);

        var gain = Math.Max(PositionGain, Math.Min(1, EarlySamples / (Samples + 1))) * weight;
        var force = gain * (rttMs - distance);
        Span<double> direction = stackalloc double[NetworkCoordinate.Dimensions];
        var apart = DirectionFrom(theirs, direction);
        for (var i = 0; i < direction.Length; i++)
        {
            var axis = (_axes[i] * (1 - (gain * Gravity))) + (force * direction[i]);
            _axes[i] = Math.Clamp(axis, -NetworkCoordinate.RttMaxMs, NetworkCoordinate.RttMaxMs);
        }

        if (apart < CoincidentMs) return;
        var height = _height + ((_height + theirs.Height) * force / apart);
        _height = Math.Clamp(height, HeightMinMs, NetworkCoordinate.RttMaxMs);
    }

    /// <summary>The distance to the peer and the direction away from it. The direction is random if both have
    /// the same coordinate; otherwise they would never separate.</summary>
    private double DirectionFrom(NetworkCoordinate theirs, Span<double> direction)
    {
        for (var i = 0; i < direction.Length; i++) direction[i] = _axes[i] - theirs.Axes[i];
        var apart = LengthOf(direction);
        var length = apart;
        while (length < CoincidentMs)
        {
            for (var i = 0; i < direction.Length; i++) direction[i] = _rng.Between(-1_000_000, 1_000_000);
            length = LengthOf(direction);
        }

        for (var i = 0; i < direction.Length; i++) direction[i] /= length;
        return apart;
    }

    private void Adjust(NetworkCoordinate theirs, double rttMs)
    {
        _adjustments[_adjustmentAt] = rttMs - Coordinate().RawDistanceTo(theirs);
        _adjustmentAt = (_adjustmentAt + 1) % AdjustmentWindow;
    }

    private NetworkCoordinate Coordinate()
    {
        var sum = 0.0;
        foreach (var adjustment in _adjustments) sum += adjustment;
        var mean = Math.Clamp(
            sum / (2 * AdjustmentWindow), -NetworkCoordinate.RttMaxMs, NetworkCoordinate.RttMaxMs);
        return new NetworkCoordinate([.. _axes], _height, mean, _error);
    }

    private static double LengthOf(ReadOnlySpan<double> vector)
    {
        var sum = 0.0;
        foreach (var part in vector) sum += part * part;
        return Math.Sqrt(sum);
    }

    private static long Median(List<long> values)
    {
        List<long> sorted = [.. values];
        sorted.Sort();
        return sorted[(sorted.Count - 1) / 2];
    }
}
