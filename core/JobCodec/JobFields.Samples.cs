using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

public static partial class JobFields
{
    private static void Write(FieldWriter writer, NoteCount note)
    {
        writer.Text(1, note.Text);
        writer.Number(2, note.Count);
    }

    private static NoteCount? ReadNoteCount(ref FieldReader reader)
    {
        var (text, count) = ("", 0L);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: text = reader.Text("text", NoteCount.LengthMax); break;
                case 2: count = reader.Number("count", 0, JobLimits.CountMax); break;
                default: break;
            }
        }

        reader.Require(1, "text");
        reader.Require(2, "count");
        return reader.Fault is null ? new NoteCount(text, count) : null;
    }

    private static void Write(FieldWriter writer, FailureSample sample)
    {
        writer.Text(1, sample.Step);
        writer.Text(2, sample.Kind);
        writer.Number(3, sample.After.Nanoseconds);
        writer.Text(4, sample.Request);
        if (sample.RequestHeaders != "") writer.Text(5, sample.RequestHeaders);
        if (sample.Status is { } status) writer.Number(6, status);
        if (sample.Headers != "") writer.Text(7, sample.Headers);
        if (sample.Body != "") writer.Text(8, sample.Body);
        if (sample.Expected is { } expected) writer.Text(9, expected);
        if (sample.Actual is { } actual) writer.Text(10, actual);
    }

    private static FailureSample? ReadFailure(ref FieldReader reader)
    {
        const int line = FailureSample.LineLengthMax, text = FailureSample.TextLengthMax;
        string step = "", kind = "", request = "", requestHeaders = "", headers = "", body = "";
        string? expected = null, actual = null;
        var after = Duration.Zero;
        int? status = null;
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: step = reader.Text("step", JobLimits.NameLengthMax); break;
                case 2: kind = reader.Text("kind", JobLimits.NameLengthMax); break;
                case 3: after = new Duration(reader.Number("after", 0)); break;
                case 4: request = reader.Text("request", line); break;
                case 5: requestHeaders = reader.Text("requestHeaders", text); break;
                case 6: status = reader.Integer("status", 0, JobLimits.StatusCodeMax); break;
                case 7: headers = reader.Text("headers", text); break;
                case 8: body = reader.Text("body", text); break;
                case 9: expected = reader.Text("expected", line); break;
                case 10: actual = reader.Text("actual", line); break;
                default: break;
            }
        }

        reader.Require(1, "step");
        reader.Require(2, "kind");
        reader.Require(3, "after");
        reader.Require(4, "request");
        return reader.Fault is not null ? null : new FailureSample(step, kind, after, request)
        {
            RequestHeaders = requestHeaders,
            Status = status,
            Headers = headers,
            Body = body,
            Expected = expected,
            Actual = actual,
        };
    }
}
