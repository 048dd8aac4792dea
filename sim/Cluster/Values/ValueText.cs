using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Membership;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Measurement;
using Hyperscale.Det.Sim.Cluster.Versions;

namespace Hyperscale.Det.Sim.Cluster.Values;

/// <summary>The values that a page shows in one line. Long runs of random digits are shortened, because they
/// would be most of the file.</summary>
internal static class ValueText
{
    /// <summary>Differences of such numbers are exact in JavaScript.</summary>
    public const long ExactMax = 1L << 52;

    private static readonly Type[] Summarised =
    [
        typeof(string), typeof(WallTime), typeof(ReadOnlyMemory<byte>), typeof(byte[]), typeof(List<byte>),
        typeof(double[]), typeof(LatencyHistogram), typeof(LatencyDigest), typeof(TDigest), typeof(Timeline),
        typeof(NetworkCoordinate), typeof(OtherNode), typeof(Int128), typeof(UInt128), typeof(decimal),
    ];

    public static bool IsLeaf(Type type) =>
        type.IsPrimitive || type.IsEnum || Summarised.Contains(type) || HasOwnText(type);

    /// <summary>A whole number, or a text.</summary>
    public static object Of(object value) => value switch
    {
        int number => (long)number,
        long and > -ExactMax and < ExactMax => value,
        WallTime wall => Of(wall.UnixMilliseconds),
        ulong hash and > uint.MaxValue => $"{hash >> 40:x6}…",
        double real => Rounded(real),
        bool flag => flag ? "true" : "false",
        Duration { Nanoseconds: var time } when time % 1_000_000 != 0 => $"{Rounded(time / 1e6)}ms",
        ReadOnlyMemory<byte> bytes => OfBytes(bytes.Span),
        byte[] bytes => OfBytes(bytes),
        List<byte> bytes => OfBytes(CollectionsMarshal.AsSpan(bytes)),
        double[] reals => $"{reals.Length} numbers",
        LatencyHistogram histogram => $"{histogram.Count} latencies",
        LatencyDigest digest => $"{digest.Count} latencies",
        TDigest digest => $"{digest.Count} latencies",
        Timeline timeline => $"{timeline.Intervals.Length} intervals",
        NetworkCoordinate coordinate => $"error {Rounded(coordinate.Error)}",
        OtherNode => "runs another build, whose state the page cannot read",
        _ => Convert.ToString(value, CultureInfo.InvariantCulture) ?? "",
    };

    private static string Rounded(double real) =>
        real.ToString(Math.Abs(real) is >= 100 and < 1e5 ? "F0" : "G3", CultureInfo.InvariantCulture);

    private static string OfBytes(ReadOnlySpan<byte> bytes) => $"{bytes.Length} bytes";

    private static bool HasOwnText(Type type) =>
        type.IsValueType && type.Assembly == typeof(Instant).Assembly
        && type.GetMethod(nameof(ToString), []) is { } method && method.DeclaringType == type
        && !method.IsDefined(typeof(CompilerGeneratedAttribute), inherit: false);
}
