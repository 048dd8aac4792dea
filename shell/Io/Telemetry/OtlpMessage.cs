using System.Globalization;
using Google.Protobuf;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Series;
using Tag = System.Collections.Generic.KeyValuePair<string, object?>;
using Known = Google.Protobuf.WellKnownTypes;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>The request and the answer of OTLP's metrics service. The numbers of fields are those of
/// <c>opentelemetry/proto/metrics/v1/metrics.proto</c>.</summary>
internal static class OtlpMessage
{
    public static readonly IReadOnlyList<double> Bounds =
        [.. StepSeries.BoundsSeconds.Select(bound => (double)bound)];

    private const int Cumulative = 2;

    public static byte[] Of(IEnumerable<Tag> resource, IReadOnlyList<LoadSeries> series, WallTime at) =>
        Bytes(request => request.Nested(1, ofResource =>
        {
            ofResource.Nested(1, output => output.Attributes(1, resource));
            ofResource.Nested(2, ofScope =>
            {
                ofScope.Nested(1, scope => scope.Text(1, MetricsRegistry.MeterName));
                foreach (var metric in LoadMetric.All)
                    if (series.SelectMany(metric.PointsOf).ToList() is [_, ..] points)
                        ofScope.Nested(2, output => Write(output, metric, points, at));
            });
        }));

    /// <summary>What the collector says about points that it has refused; null if it took all.</summary>
    /// <exception cref="InvalidProtocolBufferException">It is no answer of OTLP.</exception>
    public static string? RefusalIn(byte[] answer)
    {
        using var outer = new CodedInputStream(answer);
        if (outer.ReadTag() != TagOf(1, WireFormat.WireType.LengthDelimited)) return null;
        using var inner = outer.ReadBytes().CreateCodedInput();
        if (inner.ReadTag() != TagOf(1, WireFormat.WireType.Varint)) return null;
        var refusal = $"it refused {inner.ReadInt64()} values";
        return inner.ReadTag() == TagOf(2, WireFormat.WireType.LengthDelimited)
            ? $"{refusal}: {inner.ReadString()}"
            : refusal;
    }

    /// <summary>The delay in the <c>RetryInfo</c> of a gRPC status; null without one.</summary>
    public static TimeSpan? RetryDelayIn(byte[] status) =>
        FieldsOf(ByteString.CopyFrom(status), 3).Select(Known.Any.Parser.ParseFrom)
            .Where(detail => detail.TypeUrl.EndsWith("/google.rpc.RetryInfo", StringComparison.Ordinal))
            .SelectMany(detail => FieldsOf(detail.Value, 1)).Select(Known.Duration.Parser.ParseFrom)
            .Max(delay => (TimeSpan?)TimeSpan.FromSeconds(
                Math.Clamp(delay.Seconds + (delay.Nanos / 1e9), 0, int.MaxValue)));

    private static IEnumerable<ByteString> FieldsOf(ByteString message, int field)
    {
        using var input = message.CreateCodedInput();
        while (input.ReadTag() is not 0 and var tag)
        {
            if (tag == TagOf(field, WireFormat.WireType.LengthDelimited)) yield return input.ReadBytes();
            else input.SkipLastField();
        }
    }

    private static void Write(
        CodedOutputStream output, LoadMetric metric, List<LoadPoint> points, WallTime at)
    {
        output.Text(1, metric.Name);
        output.Text(2, metric.Help);
        output.Text(3, metric.Unit);
        var field = metric.Kind switch
        {
            LoadMetricKind.Gauge => 5,
            LoadMetricKind.Counter => 7,
            LoadMetricKind.Histogram => 9,
        };
        output.Nested(field, data =>
        {
            foreach (var point in points) data.Nested(1, one => Write(one, metric.Kind, point, at));
            if (metric.Kind != LoadMetricKind.Gauge) data.Number(2, Cumulative);
            if (metric.Kind == LoadMetricKind.Counter) data.Number(3, 1);
        });
    }

    private static void Write(CodedOutputStream output, LoadMetricKind kind, LoadPoint point, WallTime at)
    {
        output.Fixed(2, Math.Min(point.Of.Since.UnixMilliseconds, at.UnixMilliseconds) * 1_000_000);
        output.Fixed(3, at.UnixMilliseconds * 1_000_000);
        if (kind != LoadMetricKind.Histogram)
        {
            output.Fixed(6, point.Value);
            output.Attributes(7, point.Tags);
            return;
        }

        var upTo = point.Step!.UpTo;
        output.Fixed(4, point.Value);
        output.Fixed(5, BitConverter.DoubleToInt64Bits((double)point.Step.Seconds));
        output.Nested(6, counts =>
        {
            for (var i = 0; i < upTo.Count; i++) counts.WriteSFixed64(upTo[i] - (i == 0 ? 0 : upTo[i - 1]));
        });
        output.Nested(7, bounds =>
        {
            foreach (var bound in Bounds) bounds.WriteDouble(bound);
        });
        output.Attributes(9, point.Tags);
    }

    private static void Attributes(this CodedOutputStream output, int field, IEnumerable<Tag> tags)
    {
        foreach (var (key, value) in tags)
        {
            output.Nested(field, pair =>
            {
                pair.Text(1, key);
                pair.Nested(2, any => any.Text(1, Convert.ToString(value, CultureInfo.InvariantCulture)!));
            });
        }
    }

    private static void Nested(this CodedOutputStream output, int field, Action<CodedOutputStream> write)
    {
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteBytes(UnsafeByteOperations.UnsafeWrap(Bytes(write)));
    }

    private static void Text(this CodedOutputStream output, int field, string text)
    {
        output.WriteTag(field, WireFormat.WireType.LengthDelimited);
        output.WriteString(text);
    }

    private static void Number(this CodedOutputStream output, int field, int number)
    {
        output.WriteTag(field, WireFormat.WireType.Varint);
        output.WriteInt32(number);
    }

    private static void Fixed(this CodedOutputStream output, int field, long bits)
    {
        output.WriteTag(field, WireFormat.WireType.Fixed64);
        output.WriteSFixed64(bits);
    }

    private static uint TagOf(int field, WireFormat.WireType type) => WireFormat.MakeTag(field, type);

    private static byte[] Bytes(Action<CodedOutputStream> write)
    {
        using var bytes = new MemoryStream();
        // Most messages are one attribute, and the usual buffer has 4 KiB.
        using (var output = new CodedOutputStream(bytes, bufferSize: 64, leaveOpen: true)) write(output);
        return bytes.ToArray();
    }
}
