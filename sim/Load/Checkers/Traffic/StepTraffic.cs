using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Checkers.Traffic;

/// <summary>The requests of one step of one generator, beside its numbers in the report.</summary>
internal sealed class StepTraffic
{
    private readonly GeneratorTraffic _generator;

    /// <param name="spec">Null for a plain request.</param>
    public StepTraffic(GeneratorTraffic generator, StepSpec? spec)
    {
        (_generator, Spec) = (generator, spec);
        var (all, workflow) = (generator.Stats, generator.Life.Workflow);
        Stats = spec is null
            ? AsStep(all)
            : (IsSetup ? all.Apart.SelectMany(apart => apart.Steps) : all.Steps)
                .Single(one => one.Name == spec.Name);
        var header = $"{workflow}/{spec?.Name}";
        Requests = generator.Requests.FindAll(request => request.Step == header || request.Step == workflow);
        Counted = Requests.FindAll(request => request.Sent.At >= CountsFrom);
    }

    /// <summary>Null for a plain request.</summary>
    public StepSpec? Spec { get; }

    public StepStats Stats { get; }

    public TrafficStats Traffic => Stats.Traffic!;

    public List<WireRequest> Requests { get; }

    /// <summary>Without those that certainly belong to the warm-up.</summary>
    public List<WireRequest> Counted { get; }

    public bool IsSetup => Spec?.IsSetup == true;

    /// <summary>False for a step that only uses the WebSocket of an earlier one.</summary>
    public bool IsOnWire => Spec?.WebSocket is not { Opens: false };

    /// <summary>Whether it can end before its response does.</summary>
    public bool IsStream => Spec?.Stream is not null;

    public Duration Timeout =>
        Spec?.Stream?.Duration ?? Spec?.Request.Timeout ?? _generator.Workflow.Http!.Timeout;

    private Instant CountsFrom =>
        _generator.Life.Began + (IsSetup ? Duration.Zero : _generator.Workflow.WarmUp ?? Duration.Zero);

    /// <summary>The numbers of all steps, as if they were one.</summary>
    public static StepStats AsStep(AttemptStats all) =>
        new("", all.Requests, all.Errors, all.BytesReceived, all.Succeeded, all.Failed)
        {
            Traffic = all.Traffic,
        };

    /// <summary>False if the request can have been due in the warm-up.</summary>
    public bool SurelyCounts(WireRequest request) =>
        CountsFrom == _generator.Life.Began || _generator.Since(request.Earliest) >= CountsFrom;

    public bool IsOverdue(WireRequest request) => request.Done.At - request.Earliest >= Timeout;

    /// <summary>Whether the reset of its stream can have waited in the generator, unseen.</summary>
    public bool MayHaveTimedOut(WireRequest request) =>
        request is { Stream: > 0, Connection.WasFull: true } && IsOverdue(request);

    public override string ToString() =>
        Spec is null ? $"{_generator}" : $"step '{Spec.Name}' of {_generator}";
}
