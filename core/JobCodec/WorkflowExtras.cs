using Hyperscale.Det.Files;
using Hyperscale.Det.JobFile;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.JobCodec;

/// <summary>Reads the fields of a workflow that few workflows have.</summary>
internal sealed class WorkflowExtras
{
    private readonly List<LoadStage> _stages = [];
    private readonly List<JobFileRef> _files = [];
    private readonly List<ValueLane> _lanes = [];
    private ScenarioSpec? _scenario;
    private int _scenarioField;
    private bool _hasSeed;
    private bool _keepsFailures = true;
    private bool _restartsOnRetry;
    private bool _isOnce;
    private List<GivenValue>? _given;
    private long _firstRun;
    private long? _iterations;
    private int? _maxVus;
    private Duration? _warmUp;
    private Duration? _pause;
    private WorkflowPart _part = WorkflowPart.Whole;
    private int _datacenters = 1;
    private ToolSpec? _tool;

    public void Read(ref FieldReader reader, int field)
    {
        switch (field)
        {
            case 14 or 23 or 29: ReadScenario(ref reader, field); break;
            case 15: reader.Element("stages", _stages, JobLimits.StagesMax, LoadStage.Read); break;
            case 16: _maxVus = reader.Integer("maxVus", 1, JobLimits.VusMax); break;
            case 17: _warmUp = JobFields.ReadDuration(ref reader, "warmUp"); break;
            case 18: _pause = JobFields.ReadDuration(ref reader, "pause"); break;
            case 19:
                _part = _part with { Index = reader.Integer("part", 0, JobLimits.WorkflowsMax - 1) };
                break;
            case 20: _part = _part with { Count = reader.Integer("parts", 1, JobLimits.WorkflowsMax) }; break;
            case 21: _datacenters = reader.Integer("datacenters", 1, JobLimits.DatacentersMax); break;
            case 30: _tool = reader.Nested("tool", ToolSpec.Read); break;
            case 22: reader.Element("files", _files, FileLimits.FilesMax, JobFileRef.Read); break;
            case 24: _hasSeed = reader.Flag("hasSeed"); break;
            case 25: _keepsFailures = reader.Flag("failureSamples"); break;
            case 26: reader.Element("lanes", _lanes, 2 * JobLimits.VariablesMax, ReadLane); break;
            case 27: _restartsOnRetry = reader.Flag("restartsOnRetry"); break;
            case 40: _isOnce = reader.Flag("isOnce"); break;
            case 41: reader.Element("given", _given ??= [], JobLimits.VariablesMax, GivenValue.Read); break;
            case 28: _firstRun = reader.Number("firstRun", 0, JobLimits.CountMax); break;
            case 31: _iterations = reader.Number("iterations", 0, JobLimits.CountMax); break;
            default: break;
        }
    }

    public WorkflowSpec AddTo(WorkflowSpec workflow) => workflow with
    {
        Scenario = _scenario is { } scenario
            ? scenario with { RepeatsValues = scenario.RepeatsValues || (_hasSeed && scenario.IsRandom) }
            : null,
        KeepsFailures = _keepsFailures,
        Lanes = _lanes,
        RestartsOnRetry = _restartsOnRetry,
        FirstRun = _firstRun,
        IsOnce = _isOnce,
        Given = _given ?? workflow.Given,
        Iterations = _iterations,
        Stages = _stages,
        MaxVus = _maxVus,
        WarmUp = _warmUp,
        Pause = _pause,
        Part = _part,
        Datacenters = _datacenters,
        Tool = _tool,
        Files = _files,
    };

    // The newest of the fields counts; the others are for older nodes. The newest can say "no scenario".
    private void ReadScenario(ref FieldReader reader, int field)
    {
        var text = reader.Bytes("scenario", ScenarioText.BytesMax);
        if (field < _scenarioField) return;
        (_scenario, _scenarioField) = (null, field);
        if (field == 29 && text.IsEmpty) return;
        _scenario = ScenarioText.Read(text, out var fault);
        if (_scenario is null) reader.Fail($"scenario: {fault}");
    }

    private static ValueLane? ReadLane(ref FieldReader reader)
    {
        const long periodMax = (long)JobLimits.WorkflowsMax * JobLimits.RateMax;
        var (name, offset, width, period) = ("", 0L, 0L, 0L);
        while (reader.Next(out var field))
        {
            switch (field)
            {
                case 1: name = reader.Text("name", JobLimits.NameLengthMax); break;
                case 2: offset = reader.Number("offset", 0, periodMax); break;
                case 3: width = reader.Number("width", 1, periodMax); break;
                case 4: period = reader.Number("period", 1, periodMax); break;
                default: break;
            }
        }

        reader.Require(1, "name");
        reader.Require(2, "offset");
        reader.Require(3, "width");
        reader.Require(4, "period");
        if (reader.Fault is null && offset + width > period) reader.Fail("the lane is wider than its period");
        return reader.Fault is null ? new ValueLane(name, offset, width, period) : null;
    }
}
