using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Kernel.Ids;

namespace Hyperscale.Det.Jobs;

/// <summary>Limits of a job, for validation and for decoding.</summary>
public static class JobLimits
{
    public const int NameLengthMax = FieldLimits.NameLengthMax;
    public const int WorkflowsMax = AttemptKey.WorkflowsMax;
    public const int DatacentersMax = SlotKey.SlotsMax;
    public const int ThresholdsMax = 64;
    public const int CoresMax = CoreBid.CoresMax;
    public const int VusMax = 100_000;

    /// <summary>The most users of a rate whose job has no <c>maxVus</c>.</summary>
    public const int MaxVusDefault = 4096;

    public const int RateMax = 10_000_000;
    public const int UrlLengthMax = FieldLimits.UrlLengthMax;
    public const int HeadersMax = FieldLimits.PartsMax;
    public const int HeaderLengthMax = FieldLimits.HeaderLengthMax;
    public const int BodyLengthMax = FieldLimits.BodyLengthMax;
    public const int ExpectMax = FieldLimits.PartsMax;
    public const int CommandPartsMax = 256;
    public const int CommandPartLengthMax = 32 * 1024;
    public const int OutputBytesMax = 64 * 1024;

    /// <summary>All workflows of a slot together.</summary>
    public const int SlotOutputBytesMax = 2 * 1024 * 1024;

    /// <summary>Encoded size of a slot's result.</summary>
    public const int SlotOutcomeBytesMax = 4_000_000;

    /// <summary>Encoded size of a slot's progress.</summary>
    public const int SlotProgressBytesMax = 8_000_000;

    /// <summary>All slots in a job's status together.</summary>
    public const int StatusOutputBytesMax = 4 * 1024 * 1024;

    /// <summary>The same, with all their numbers.</summary>
    public const int StatusBytesMax = 12 * 1024 * 1024;

    public const int ReasonLengthMax = 1024;
    public const int ErrorKindsMax = 32;
    public const int CpuPercentMax = 100 * CoresMax;
    public const int FileDescriptorsMax = 1_000_000_000;
    public const int SloMillisecondsMax = LatencySlo.TargetMsMax;
    public const int RetryBudgetMax = RetryBudgetConfig.CeilingMax;
    public const int RetryBudgetPerWorkflowMax = RetryBudgetConfig.CeilingMax;
    public const int MethodLengthMax = FieldLimits.MethodLengthMax;
    public const int StatusCodeMax = 999;
    public const int ThresholdLengthMax = 256;

    public const int StepsMax = FieldLimits.StepsMax;

    /// <summary>Names of a script's requests, which can have any number.</summary>
    public const int ScriptStepsMax = FieldLimits.PartsMax;

    /// <summary>In a longer workflow, steps have no timelines. Those would be most of each report.</summary>
    public const int PlottedStepsMax = FieldLimits.PartsMax;


    public const long IterationsMax = 1_000_000_000_000;

    /// <summary>Values that one step extracts, its checks, and the parts of a form.</summary>
    public const int StepPartsMax = FieldLimits.PartsMax;

    /// <summary>All checks of a workflow.</summary>
    public const int ChecksMax = 4096;

    /// <summary>Variables of a job, and its files with rows.</summary>
    public const int VariablesMax = FieldLimits.PartsMax;

    public const int VariableLengthMax = FieldLimits.TextLengthMax;
    public const int FileNameLengthMax = FieldLimits.FileNameLengthMax;
    public const int StagesMax = 256;

    /// <summary>How often a slot can move to another datacenter.</summary>
    public const int EpochMax = SlotKey.EpochMax;

    /// <summary>Lines of text on a job's routing or latencies.</summary>
    public const int RoutingLinesMax = 256;

    /// <summary>How many refusals of a slot clients see; the newest are kept.</summary>
    public const int RefusalsToldMax = 16;

    /// <summary>Attempts of a workflow in one slot.</summary>
    public const int AttemptMax = AttemptKey.AttemptMax;

    /// <summary>Requests, errors or dropped requests of one attempt. The sum over a whole job fits 64
    /// bits.</summary>
    public const long CountMax = 1L << 48;

    /// <summary>Bytes received by one attempt. Sums stop at <see cref="long.MaxValue"/>.</summary>
    public const long BytesReceivedMax = 1L << 60;

    /// <summary>Largest job file: 1 MiB, with its target filled in.</summary>
    public const int SpecBytesMax = 1024 * 1024;

    /// <summary>Of the texts of a step together, with their values filled in.</summary>
    public const int FilledLengthMax = 32 * 1024 * 1024;

    /// <summary>Of all values that formulas and conditions read and make for one request.</summary>
    public const int ComputedLengthMax = 128 * 1024 * 1024;

    /// <summary>Requests of one parallel group, and assets of one page.</summary>
    public const int ParallelMax = 1000;

    /// <summary>Steps and rounds in a row that send no request.</summary>
    public const int SkipsMax = 1_000_000;

    /// <summary>Reported faults of one job file. The last one says that there are more.</summary>
    public const int FaultsMax = 100;

    /// <summary>Notes in the response to a submission.</summary>
    public const int NotesMax = 16;

    /// <summary>Longest duration, wait for cores and deadline: 30 days.</summary>
    public const long DurationSecondsMax = FieldLimits.DurationSecondsMax;

    /// <summary>The numbers of all workers of a job then still fit 64 bits.</summary>
    public const long FirstRunMax = 1_000_000_000_000;

    /// <summary>The whole, as shares are sent.</summary>
    public const int MillionthsMax = 1_000_000;

    /// <summary><see cref="DurationSecondsMax"/> as it is sent.</summary>
    public const long NanosecondsMax = DurationSecondsMax * 1_000_000_000;

    /// <summary>Shortest <see cref="JobSpec.StopWithoutGate"/>. A datacenter asks the gates every 5 s, and
    /// one lost answer must not stop a job.</summary>
    public const long StopWithoutGateSecondsMin = 15;

    /// <summary>The year 9999 in Unix milliseconds, so that times can be shown and added.</summary>
    public const long WallTimeMax = 253_402_300_799_999;

    /// <summary>Longest time limit of one request: a day.</summary>
    public const long RequestTimeoutSecondsMax = FieldLimits.DaySeconds;

    /// <summary>Shortens a text that is too long to store and send.</summary>
    public static string Clip(string reason) => ClippedText.Of(reason, ReasonLengthMax);
}
