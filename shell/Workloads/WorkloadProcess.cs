using System.Diagnostics;
using System.Text;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>One attempt's process tree, from its start until nothing of it is left.</summary>
/// <remarks>Runs on two threads of its own: the one that starts the process and reads its reports outlives
/// it, which the kernel's parent death signal needs; the other one reads its output.</remarks>
internal sealed class WorkloadProcess
{
    // A process that runs as another user, or is stuck in the kernel, would be waited for without end.
    private static readonly TimeSpan SweepMax = TimeSpan.FromSeconds(5);

    private readonly WorkloadProgram _program;
    private readonly AttemptKey _attempt;
    private readonly WorkflowSpec _workflow;
    private readonly JobFileDirectory? _files;
    private readonly WorkloadRules _rules;
    private readonly Action<NodeInput> _deliver;
    private readonly IResourceEnforcer _enforcer;
    private readonly bool _holdsRoot;
    private readonly long? _memoryLimit;
    private readonly OutputTail _output;
    private readonly TaskCompletionSource _gone = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly object _lock = new();

    // Whoever kills has it, and the end for as long as it takes to reap the root: while a kill is at work,
    // the root's id is to name nobody else. Never waited for while holding the other one.
    private readonly object _killing = new();

    // Null before its start, and once it is reaped.
    private IWorkloadChild? _child;
    private IHeldTree? _tree;
    private ThrottleOrder? _throttle;
    private bool _isRampHeld;
    private long _leaseEnd = WorkloadLease.Endless;

    // Nothing is told before the first order, which the process could not tell from its length.
    private bool _isOrdered;
    private bool _isTerminated;
    private bool _isKilled;
    private AttemptStats _stats = AttemptStats.None;
    private IReadOnlyList<StepOrigin> _origins = [];
    private Duration _startedAfter;
    private int? _exitCode;
    private string? _fault;
    private byte[]? _values;
    private bool _isOutOfLease;
    private bool _hasLostProcess;
    private TreeEnd? _end;
    private TreeSize? _eviction;

    // Nothing is left of the tree.
    private bool _isEmpty;

    public WorkloadProcess(
        WorkloadProgram program,
        AttemptKey attempt,
        WorkflowSpec workflow,
        long? memoryLimit,
        IResourceEnforcer enforcer,
        Action<NodeInput> deliver,
        JobFileDirectory? files,
        WorkloadRules rules)
    {
        _output = new OutputTail(JobLimits.OutputBytesMax, ScriptValue.SecretsIn(workflow));
        _rules = rules;
        (_enforcer, _memoryLimit) = (enforcer, memoryLimit);
        // A command's supervisor has to hear us while the command is held back.
        _holdsRoot = workflow.Kind == WorkflowKind.Http;
        _program = program;
        _attempt = attempt;
        _deliver = deliver;
        (_workflow, _files) = (workflow, files);
    }

    /// <summary>Ends once the tree is gone and its end was told.</summary>
    public Task Gone => _gone.Task;

    public required SharedTables Tables { get; init; }

    public void Start() => new Thread(Run) { IsBackground = true, Name = $"workload {_attempt}" }.Start();

    public void Stop(WorkloadSignal signal)
    {
        lock (_lock)
        {
            _isTerminated = true;
            _isKilled |= signal == WorkloadSignal.Kill;
            if (_child is not null) PassOn(signal);
        }
    }

    public void Throttle(ThrottleOrder? order)
    {
        lock (_lock)
        {
            _throttle = order;
            _tree?.Throttle(order);
        }
    }

    /// <summary>Lets a load generator start no further users, or go on.</summary>
    public void HoldRamp(bool isHeld)
    {
        lock (_lock)
        {
            _isRampHeld = isHeld;
            // One that has ended has closed its pipe.
            if (_isOrdered) _child?.Tell([isHeld ? WorkloadControl.HoldRamp : WorkloadControl.ResumeRamp]);
        }
    }

    /// <summary>Says until when it may run, by <see cref="Os.Clock"/>.</summary>
    public void RenewLease(long until)
    {
        lock (_lock)
        {
            _leaseEnd = until;
            if (_isOrdered) _child?.Tell(WorkloadControl.LeaseUntil(until));
        }
    }

    /// <summary>What the tree uses; null when that cannot be told.</summary>
    public TreeReading? Read(Instant at)
    {
        IHeldTree? tree;
        lock (_lock) tree = _tree;
        if (tree?.Read(at) is not { } reading) return null;
        MemoryWatcher.OfProcess?.Observe(tree, reading);
        // Under cgroup v1 the kernel kills only one process of the tree.
        if (_memoryLimit is not null && tree.ReadEviction() is { } size) Evict(size);
        return reading;
    }

    /// <summary>Kills the workload at once. A command's supervisor stays, to report and clean up.</summary>
    private void Evict(TreeSize size)
    {
        lock (_lock) _eviction ??= size;
        lock (_killing)
        {
            if (_holdsRoot) _child?.Kill();
            else _tree?.KillQuickly();
        }

        Stop(WorkloadSignal.Kill);
    }

    private void Run()
    {
        var isCommand = _workflow.Kind != WorkflowKind.Http;
        var user = isCommand ? _rules.User : null;
        string? directory = null;
        try
        {
            // Only a supervisor that changes its user needs them.
            if (OperatingSystem.IsLinux()) Capabilities.PassOn(user is not null);
            _fault = _rules.FaultOf(_workflow);
            var hasDirectory = _workflow.Files.Count > 0 || (isCommand && _rules.GivesDirectory(_workflow));
            if (_fault is null && hasDirectory)
                directory = _files!.MakeWorkDirectory(_workflow.Files, areCopies: isCommand, user);
            if (directory is not null && !isCommand) Tables.AddTo(directory, _workflow);
            if (_fault is null) RunProcess(directory);
        }
        catch (ProgramStartException e)
        {
            _fault = e.Message;
        }
        // Whatever kept us from running it, the node must learn that this attempt has ended.
        catch (Exception e)
        {
            _fault ??= $"the workload could not be run: {e.Message}";
        }

        if (directory is not null && user is not null) JobFileDirectory.DeleteEmptied(directory);
        else if (directory is not null) TemporaryFolder.Delete(directory);

        // The output of steps that run once is what they have extracted.
        var output = _workflow.IsOnce ? _values ?? [] : _output.ToArray();
        _deliver(new NodeInput.WorkloadExited(_attempt, _exitCode, _stats, output, _fault)
        {
            Origins = _origins,
            StartedAfter = _startedAfter,
            IsOutOfLease = _isOutOfLease,
            End = _end,
        });
        _gone.SetResult();
    }

    private void RunProcess(string? directory)
    {
        var (mode, order) = WorkloadConfigs.For(_attempt, _workflow, directory, _rules);
        var path = OperatingSystem.IsLinux() ? ReplacedProgram.PathOf(_program.Path) : _program.Path;
        var began = Stopwatch.GetTimestamp();
        var environment = WorkloadConfigs.OwnEnvironment(isClean: _rules.Commands.IsAllowed);
        using var child = Os.Children.StartWorkload([path, .. _program.Arguments, mode], environment);
        var outputReader = new Thread(() => ReadOutput(child.Output)) { IsBackground = true };
        outputReader.Start();
        var exitCode = 0;
        try
        {
            Attach(child, order);
            ReadReports(child.Reports, began);
        }
        catch (Exception e)
        {
            // It would wait for an order that does not come.
            _fault ??= $"the workload could not be run: {e.Message}";
        }
        finally
        {
            exitCode = End(child);
        }

        // Everyone who could write has ended; only a process that slipped out of the tree can hold it open.
        var isOver = outputReader.Join(TimeSpan.FromSeconds(1));
        Judge(exitCode);
        if (!_isEmpty) AddFault("a process of the workload could not be killed");
        else if (!isOver || _hasLostProcess)
            AddFault("a process left the workload's process tree and may still run");
    }

    private void Attach(IWorkloadChild child, byte[] order)
    {
        // Before the order: whatever the process starts is in the tree from its first moment on.
        var tree = _enforcer.Hold(child.Id, _holdsRoot, _memoryLimit);
        lock (_lock)
        {
            (_child, _tree) = (child, tree);
            if (_throttle is not null) _tree.Throttle(_throttle);
            WorkloadControl.SetLease(order, _leaseEnd);
        }

        if (_memoryLimit is { } limit) MemoryWatcher.OfProcess?.Add(tree, _enforcer, limit, Evict);
        child.Order(order);
        lock (_lock)
        {
            _isOrdered = true;
            child.Tell(WorkloadControl.LeaseUntil(_leaseEnd));
            if (_isRampHeld) child.Tell([WorkloadControl.HoldRamp]);
            if (_isTerminated) PassOn(_isKilled ? WorkloadSignal.Kill : WorkloadSignal.Terminate);
        }
    }

    private void PassOn(WorkloadSignal signal)
    {
        if (signal == WorkloadSignal.Kill) _ = KillAsync(_child!.KillGrace);
        if (!_isOrdered) return;
        _child!.Tell([signal == WorkloadSignal.Kill ? WorkloadControl.Kill : WorkloadControl.Terminate]);
    }

    // The process kills its tree itself, unless it was stopped, killed or hangs.
    private async Task KillAsync(TimeSpan grace)
    {
        if (await Task.WhenAny(Gone, Task.Delay(grace)) == Gone) return;
        // Whoever is at it ends the root, too.
        if (!Monitor.TryEnter(_killing)) return;
        try
        {
            IWorkloadChild? child;
            IHeldTree? tree;
            lock (_lock) (child, tree) = (_child, _tree);
            if (child is not null) KillTree(child, tree);
        }
        finally
        {
            Monitor.Exit(_killing);
        }
    }

    private static void KillTree(IWorkloadChild child, IHeldTree? tree)
    {
        try
        {
            // Descendants first: they can be told apart only while their ancestor lives.
            tree?.Kill();
            child.KillDescendants();
        }
        finally
        {
            child.Kill();
        }
    }

    private bool Sweep(IWorkloadChild child)
    {
        var started = Stopwatch.GetTimestamp();
        while ((_tree?.Kill() ?? 0) + child.KillDescendants() > 0)
        {
            if (Stopwatch.GetElapsedTime(started) > SweepMax) return false;
            Thread.Sleep(1);
        }

        return true;
    }

    private int End(IWorkloadChild child)
    {
        // The reports have ended, so the process has, or it is garbled and must.
        if (_exitCode is null && _fault is not null)
        {
            lock (_killing) KillTree(child, _tree);
        }

        child.AwaitEnd();
        // Not yet reaped, its id names nobody else: what is left of its session can be found by it.
        _isEmpty = Sweep(child);
        _end = ReadEnd();
        int exitCode;
        IHeldTree? tree;
        lock (_killing)
        {
            lock (_lock)
            {
                exitCode = child.Reap();
                (_child, tree, _tree) = (null, _tree, null);
            }
        }

        if (tree is not null) MemoryWatcher.OfProcess?.Remove(tree);
        tree?.Dispose();
        return exitCode;
    }

    private TreeEnd? ReadEnd()
    {
        var (end, byKernel) = (_tree?.ReadEnd(), _tree?.ReadEviction());
        lock (_lock)
            return (_eviction ?? byKernel) is { } size ? (end ?? default) with { Eviction = size } : end;
    }

    // What is still there counts whatever else is wrong.
    private void AddFault(string fault) => _fault = _fault is null ? fault : $"{_fault}; {fault}";

    // After its output was read to the end, which tells best why there is no result.
    private void Judge(int exitCode)
    {
        if (_exitCode is not null || _fault is not null) return;
        var isStopped = _isTerminated || _end is { KilledAtLimit: > 0 } or { Eviction: not null };
        // A generator is the workload itself. A supervisor's code says nothing about its command.
        if (isStopped || _workflow.Kind == WorkflowKind.Http) _exitCode = exitCode;
        if (isStopped) return;

        _fault = $"the workload's process ended without a result (exit code {exitCode}){LastWords()}";
    }

    private void ReadReports(Stream reports, long began)
    {
        var lines = new LineReader(reports, WorkloadReport.LineBytesMax);
        while (lines.TryRead(out var line))
        {
            if (!WorkloadReport.TryParse(line, out var report, out var load, out var error))
            {
                _fault = $"the workload's process sent a malformed report: {error}";
                return;
            }

            if (report.HasStarted)
            {
                _startedAfter =
                    Duration.FromMilliseconds((long)Stopwatch.GetElapsedTime(began).TotalMilliseconds);
                if (report.CommandId is { } command) _tree!.Add(command);
                continue;
            }

            _stats = load?.Stats ?? _stats;
            _origins = load?.Origins ?? _origins;
            (_exitCode, _fault, _isOutOfLease) = (report.ExitCode, report.Fault, report.IsOutOfLease);
            if (_exitCode is not null || _fault is not null)
            {
                (_values, _hasLostProcess) = (report.Values, report.HasLostProcess);
                return;
            }

            _deliver(new NodeInput.WorkloadReported(_attempt, _stats) { Origins = _origins });
        }

        if (lines.IsBroken) _fault = $"the workload's process sent a line of over {lines.LengthMax} bytes";
    }

    private void ReadOutput(Stream output)
    {
        using (output)
        {
            var buffer = new byte[16 * 1024];
            int read;
            while ((read = output.Read(buffer)) > 0) _output.Append(buffer.AsSpan(0, read));
        }
    }

    private string LastWords()
    {
        var text = Encoding.UTF8.GetString(_output.ToArray()).Trim();
        return text == "" ? "" : $": {text[Math.Max(0, text.Length - 300)..]}";
    }
}
