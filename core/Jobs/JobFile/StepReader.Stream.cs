using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile;

/// <summary>Reads the <c>stream</c> of a step.</summary>
internal sealed partial class StepReader
{
    private static readonly Duration LongestStream = Duration.FromSeconds(JobLimits.RequestTimeoutSecondsMax);

    /// <summary>Before its checks and extracts are read.</summary>
    private StepSpec WithStream(StepSpec step, JsonFields fields)
    {
        _sources.Format = null;
        if (fields.Find("stream") is not { } at || Stream(at) is not { } stream) return step;
        if (step.WebSocket is not null) at.Fault("does not belong to a step with webSocket; remove it");
        var headers = step.Request.Headers;
        if (stream.Format == StreamFormat.Events && headers.Count < JobLimits.HeadersMax
            && !headers.Any(header => header.Name.Equals("Accept", StringComparison.OrdinalIgnoreCase)))
            headers = [.. headers, new TemplateField("Accept", TextTemplate.Literal(StreamSpec.ContentType))];
        // A workflow waits for its longest timeout before it counts as hung. A stream that begins at the end
        // of the load takes all its duration, and the result still has to be sent after it.
        var timeout = stream.Duration is { } duration
            ? Duration.Shorter(duration + JobDefaults.RequestTimeout, LongestStream)
            : step.Request.Timeout;
        return step with
        {
            Stream = stream,
            Request = step.Request with { Headers = headers, Timeout = timeout },
        };
    }

    private StreamSpec? Stream(JsonValue at)
    {
        if (at.IsFlag && at.Flag() == false) return null;
        _sources.Format = StreamFormat.Events;
        if (at.IsFlag) return new StreamSpec(StreamFormat.Events, null, null, null);
        if (at.Fields() is not { } fields) return null;
        var stream = fields.Plain(new StreamSpec(default, null, null, null));
        _sources.Format = stream.Format;
        var until = fields.Find("until");
        fields.NoteNull("until", ForNullMessage);
        if (_sources.Format == StreamFormat.Chunks)
            until?.Fault("needs the format events or lines, because a chunk can end anywhere");
        return stream with { Until = until is { } awaited ? Awaited(awaited) : null };
    }
}
