using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Shell.Io.Telemetry;

/// <summary>One log line for each telemetry event of a node.</summary>
internal static partial class NodeLog
{
    [LoggerMessage(100, LogLevel.Debug, "{Node}: job {Job} '{Name}' accepted")]
    public static partial void JobAccepted(ILogger logger, NodeId node, JobId job, string name);

    [LoggerMessage(101, LogLevel.Warning, "{Node}: refused job '{Name}': {Reason}")]
    public static partial void JobRefused(ILogger logger, NodeId node, string name, string reason);

    [LoggerMessage(102, LogLevel.Information, "{Node}: job {Job} ended {State}: {Reason}")]
    public static partial void JobEnded(
        ILogger logger, NodeId node, JobId job, JobState state, string reason);

    [LoggerMessage(103, LogLevel.Debug, "{Node}: slot {Slot} assigned to {Datacenter}")]
    public static partial void SlotAssigned(ILogger logger, NodeId node, SlotKey slot, string datacenter);

    [LoggerMessage(104, LogLevel.Warning, "{Node}: {Datacenter} refused slot {Slot}: {Reason}")]
    public static partial void SlotRefused(
        ILogger logger, NodeId node, string datacenter, SlotKey slot, string reason);

    [LoggerMessage(105, LogLevel.Information, "{Node}: slot {Slot} in {Datacenter} ended {State}")]
    public static partial void SlotEnded(
        ILogger logger, NodeId node, SlotKey slot, string datacenter, SlotState state);

    [LoggerMessage(106, LogLevel.Information, "{Node}: attempt {Attempt} started on {Worker}")]
    public static partial void AttemptStarted(ILogger logger, NodeId node, AttemptKey attempt, NodeId worker);

    [LoggerMessage(107, LogLevel.Information,
        "{Node}: attempt {Attempt} on {Worker} ended {State}: {Reason}")]
    public static partial void AttemptEnded(
        ILogger logger, NodeId node, AttemptKey attempt, NodeId worker, AttemptState state, string reason);

    [LoggerMessage(108, LogLevel.Information,
        "{Node}: worker {Worker} joined with {Cores} cores, boot {Boot}")]
    public static partial void WorkerJoined(
        ILogger logger, NodeId node, NodeId worker, int cores, BootId boot);

    [LoggerMessage(109, LogLevel.Warning, "{Node}: worker {Worker} lost: {Reason}")]
    public static partial void WorkerLost(ILogger logger, NodeId node, NodeId worker, string reason);

    [LoggerMessage(110, LogLevel.Warning,
        "{Node}: the lease of {Worker} expired; it stopped {Stopped} workloads")]
    public static partial void LeaseExpired(ILogger logger, NodeId node, NodeId worker, int stopped);

    [LoggerMessage(111, LogLevel.Debug, "{Node}: ignored {Message} from {From}: {Verdict}")]
    public static partial void Ignored(
        ILogger logger, NodeId node, string message, NodeId from, string verdict);

    [LoggerMessage(112, LogLevel.Information,
        "{Node}: read its log: a snapshot up to record {SnapshotLsn} and {Records} later records")]
    public static partial void Recovered(ILogger logger, NodeId node, long snapshotLsn, int records);

    [LoggerMessage(113, LogLevel.Debug, "{Node}: leads ledger group {Group} in view {View}")]
    public static partial void GroupLed(ILogger logger, NodeId node, int group, long view);

    [LoggerMessage(114, LogLevel.Information,
        "{Node}: no longer leads ledger group {Group}, which is now in view {View}")]
    public static partial void GroupLeft(ILogger logger, NodeId node, int group, long view);

    [LoggerMessage(116, LogLevel.Information, "{Node}: drains; it gets no new work")]
    public static partial void Drains(ILogger logger, NodeId node);

    [LoggerMessage(117, LogLevel.Information, "{Node}: no longer drains")]
    public static partial void DrainsNoMore(ILogger logger, NodeId node);

    [LoggerMessage(140, LogLevel.Debug, "{Node}: job '{Name}' goes to {Datacenters}: {Reason}")]
    public static partial void JobRouted(
        ILogger logger, NodeId node, string name, string datacenters, string reason);

    [LoggerMessage(141, LogLevel.Information,
        "{Node}: job '{Name}' waits for free cores in {Datacenters}: {Reason}")]
    public static partial void JobQueued(
        ILogger logger, NodeId node, string name, string datacenters, string reason);

    [LoggerMessage(142, LogLevel.Warning,
        "{Node}: job '{Name}' goes to {Datacenters}, though not all of them are healthy: {Reason}")]
    public static partial void JobRoutedDegraded(
        ILogger logger, NodeId node, string name, string datacenters, string reason);

    [LoggerMessage(143, LogLevel.Warning, "{Node}: no datacenter can take job '{Name}'")]
    public static partial void JobNotRouted(ILogger logger, NodeId node, string name);

    [LoggerMessage(144, LogLevel.Information,
        "{Node}: job '{Name}' avoids {Datacenters}: too few free cores")]
    public static partial void JobSpilled(ILogger logger, NodeId node, string name, string datacenters);

    [LoggerMessage(145, LogLevel.Debug,
        "{Node}: ObservedLatencyRecorded {Datacenter}: {ObservedMs:F1} ms from {Samples} samples")]
    public static partial void ObservedLatencyRecorded(
        ILogger logger, NodeId node, string datacenter, double observedMs, long samples);

    [LoggerMessage(146, LogLevel.Debug,
        "{Node}: BlendedLatencyComputed {Datacenter}: {BlendedMs:F1} ms with confidence {Confidence:F2}")]
    public static partial void BlendedLatencyComputed(
        ILogger logger, NodeId node, string datacenter, double blendedMs, double confidence);

    [LoggerMessage(147, LogLevel.Information,
        "{Node}: StaleObservationsDecayed {Datacenter}: its latencies are too old and no longer used")]
    public static partial void StaleObservationsDecayed(ILogger logger, NodeId node, string datacenter);

    [LoggerMessage(148, LogLevel.Warning,
        "{Node}: {Target} is slower or fails more often in {Datacenter} than elsewhere; status --cluster "
        + "names the jobs that avoid it")]
    public static partial void TargetSlow(ILogger logger, NodeId node, string datacenter, string target);

    [LoggerMessage(149, LogLevel.Information,
        "{Node}: {Target} no longer counts as worse in {Datacenter} than elsewhere")]
    public static partial void TargetAlike(ILogger logger, NodeId node, string datacenter, string target);

    [LoggerMessage(159, LogLevel.Warning,
        "{Node}: discarded the latencies of {Attempt}: too many different requests are measured")]
    public static partial void LatenciesDropped(ILogger logger, NodeId node, AttemptKey attempt);

    [LoggerMessage(130, LogLevel.Information,
        "{Node}: RetryGranted {Attempt}, {Left} left of its job's budget, after: {Cause}")]
    public static partial void RetryGranted(
        ILogger logger, NodeId node, AttemptKey attempt, int left, string cause);

    [LoggerMessage(131, LogLevel.Warning, "{Node}: RetryBudgetExhausted {Attempt}: {Reason}")]
    public static partial void RetryBudgetExhausted(
        ILogger logger, NodeId node, AttemptKey attempt, string reason);

    [LoggerMessage(132, LogLevel.Information,
        "{Node}: BestEffortCompletion {Job}: {Reason}, {Completed} of {Targets} datacenters completed")]
    public static partial void BestEffortCompletion(
        ILogger logger, NodeId node, JobId job, string reason, int completed, int targets);

    [LoggerMessage(133, LogLevel.Information,
        "{Node}: LateDatacenterResult {Slot} of {Datacenter}, {State}: {Policy}")]
    public static partial void LateDatacenterResult(
        ILogger logger, NodeId node, SlotKey slot, string datacenter, SlotState state, string policy);

    [LoggerMessage(150, LogLevel.Warning,
        "{Node}: {Attempt} reached level {Level} of {Dimension}: {Cpu:F0}% cpu, {Memory:F1} MiB, "
        + "{Descriptors} descriptors")]
    public static partial void GuardLevelReached(
        ILogger logger,
        NodeId node,
        AttemptKey attempt,
        string level,
        string dimension,
        double cpu,
        double memory,
        int descriptors);

    [LoggerMessage(151, LogLevel.Information, "{Node}: {Attempt} is back to level {Level} of {Dimension}")]
    public static partial void GuardLevelLeft(
        ILogger logger, NodeId node, AttemptKey attempt, string level, string dimension);

    [LoggerMessage(152, LogLevel.Debug, "{Node}: {Attempt} {Order}")]
    public static partial void WorkloadThrottled(
        ILogger logger, NodeId node, AttemptKey attempt, string order);

    [LoggerMessage(160, LogLevel.Warning, "{Node}: {Attempt} {What} users")]
    public static partial void RampHeld(ILogger logger, NodeId node, AttemptKey attempt, string what);

    [LoggerMessage(153, LogLevel.Error, "{Node}: ResourceKill {Attempt} '{Workflow}': {Message}")]
    public static partial void ResourceKill(
        ILogger logger, NodeId node, AttemptKey attempt, string workflow, string message);

    [LoggerMessage(154, LogLevel.Warning, "{Node}: takes no new work: {Reason}")]
    public static partial void WorkerOverBudget(ILogger logger, NodeId node, string reason);

    [LoggerMessage(155, LogLevel.Information, "{Node}: takes new work again")]
    public static partial void WorkerWithinBudget(ILogger logger, NodeId node);

    [LoggerMessage(156, LogLevel.Warning,
        "{Node}: {Datacenter} is {How} pressure: cpu {Cpu:F2}, memory {Memory:F2}")]
    public static partial void DatacenterPressed(
        ILogger logger, NodeId node, string datacenter, string how, double cpu, double memory);

    [LoggerMessage(157, LogLevel.Information,
        "{Node}: member {Member} is {How} pressure: cpu {Cpu}, memory {Memory} of 1000")]
    public static partial void MemberPressed(
        ILogger logger, NodeId node, NodeId member, string how, int cpu, int memory);

    [LoggerMessage(120, LogLevel.Information, "{Node}: member {Member} joined, boot {Boot}")]
    public static partial void MemberJoined(ILogger logger, NodeId node, NodeId member, BootId boot);

    [LoggerMessage(121, LogLevel.Warning, "{Node}: member {Member} does not answer and may be dead")]
    public static partial void MemberSuspected(ILogger logger, NodeId node, NodeId member);

    [LoggerMessage(122, LogLevel.Warning, "{Node}: member {Member} still does not answer and counts as dead")]
    public static partial void MemberDied(ILogger logger, NodeId node, NodeId member);

    [LoggerMessage(123, LogLevel.Information, "{Node}: member {Member} is back")]
    public static partial void MemberReturned(ILogger logger, NodeId node, NodeId member);

    [LoggerMessage(124, LogLevel.Trace, "{Node}: member {Member} answered within {Rtt}")]
    public static partial void MemberAnswered(ILogger logger, NodeId node, NodeId member, Duration rtt);

    [LoggerMessage(115, LogLevel.Warning,
        "{Node}: ledger group {Group} has too many idempotency keys: deleted {Evicted} responses and "
        + "{Forgotten} expired keys early")]
    public static partial void KeysEvicted(
        ILogger logger, NodeId node, int group, long evicted, long forgotten);

    [LoggerMessage(170, LogLevel.Error, "{Node}: the file of ended jobs files/{File} {Fault}")]
    public static partial void ArchiveFileFailed(ILogger logger, NodeId node, string file, string fault);

    [LoggerMessage(171, LogLevel.Warning,
        "{Node}: lacks {Files} files of ended jobs of ledger group {Group}, such as files/{First}; it asks "
        + "the other gates for them")]
    public static partial void ArchiveIncomplete(
        ILogger logger, NodeId node, int files, int group, string first);

    [LoggerMessage(172, LogLevel.Information, "{Node}: has all files of ended jobs again")]
    public static partial void ArchiveRepaired(ILogger logger, NodeId node);

    [LoggerMessage(173, LogLevel.Information,
        "{Node}: deleted {Jobs} ended jobs of ledger group {Group}: they are older than "
        + "ENDED_JOBS_RETENTION, {Retention}")]
    public static partial void JobsExpiredByAge(
        ILogger logger, NodeId node, int jobs, int group, Duration retention);

    [LoggerMessage(174, LogLevel.Information,
        "{Node}: deleted {Jobs} ended jobs of ledger group {Group}: the files exceed ENDED_JOBS_MAX_MB")]
    public static partial void JobsExpiredBySize(ILogger logger, NodeId node, int jobs, int group);

    [LoggerMessage(175, LogLevel.Warning,
        "{Node}: job {Job} is too large to keep: it has {Bytes} bytes, and the limit is {BytesMax}. Save its "
        + "result now; it is deleted when the next job of its ledger group ends")]
    public static partial void ResultTooLarge(
        ILogger logger, NodeId node, JobId job, long bytes, long bytesMax);

    [LoggerMessage(126, LogLevel.Error,
        "{Node}: cannot take a snapshot, so the log keeps growing: the ledgers have {StateBytes} bytes, and "
        + "a snapshot at most {BytesMax}")]
    public static partial void SnapshotTooLarge(
        ILogger logger, NodeId node, long stateBytes, long bytesMax);

    [LoggerMessage(
        176, LogLevel.Error, "{Node}: the disk hangs: it has stored nothing for 10 s. Check its device")]
    public static partial void DiskHangs(ILogger logger, NodeId node);

    [LoggerMessage(411, LogLevel.Error, "{Node}: {Advice}")]
    public static partial void RepairNeeded(ILogger logger, NodeId node, string advice);

    [LoggerMessage(412, LogLevel.Warning,
        "{Node}: 'init' has made this node anew, but the cluster had it before. It fetches its data again")]
    public static partial void LossNoticed(ILogger logger, NodeId node);

    [LoggerMessage(177, LogLevel.Information, "{Node}: the disk no longer hangs")]
    public static partial void DiskGoesOn(ILogger logger, NodeId node);
}
