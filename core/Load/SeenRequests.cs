using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Jobs.Scenarios.Iterations;
using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Load;

/// <summary>Describes the current request of an iteration for a reader.</summary>
internal readonly struct SeenRequests(ScenarioProgram program, Iteration iteration)
{
    public SeenRequest Unanswered(string? error)
    {
        var values = iteration.Judged;
        return new SeenRequest(iteration.Index, error)
        {
            Values = [.. program.Constants, .. program.Named(values)],
            Extracted = [.. program.Extracted(values)],
            Taken = [.. iteration.Current.Extracts.Select(one =>
                new GivenValue(one.Extract.Variable, values[one.Slot], values.Typed[one.Slot].Kind))],
            FromSecrets = [.. program.FromSecrets.Select(slot => values[slot])],
        };
    }

    public SeenRequest WithResponse(string? error, Response response) =>
        Unanswered(error) with
        {
            Status = response.Status,
            BodyBytes = response.Bytes,
            Latency = response.Latency,
        };

    public SeenRequest Judged(StepVerdict verdict, Response response, in ResponseView view) =>
        WithResponse(verdict.Error, response) with
        {
            SoftError = verdict.SoftError,
            Rules = iteration.Explain(view, verdict),
        };

    public SeenRequest WithMessage(StepVerdict verdict, in ResponseView message, RequestWatch watch)
    {
        var length = Math.Min(message.Body.Length, RequestWatch.TextLengthMax(watch.WantsAll));
        return Unanswered(verdict.Error) with
        {
            Body = Encoding.UTF8.GetString(message.Body[..length]),
            BodyBytes = message.Body.Length,
            SoftError = verdict.SoftError,
            Latency = message.Latency,
            Rules = iteration.Explain(message, verdict),
        };
    }
}
