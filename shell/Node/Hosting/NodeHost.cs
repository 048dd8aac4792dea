using System.Diagnostics;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Io.Journals;
using Hyperscale.Det.Shell.Io.Ports;
using Hyperscale.Det.Shell.Io.Telemetry;
using Hyperscale.Det.Shell.Io.Transport;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Shell.Node.Hosting;

/// <summary>Runs one node: drains its mailbox in batches, steps the machine and carries out its effects.
/// </summary>
/// <remarks>The machine and the durability gate are touched by one loop only. Whatever promises something
/// leaves once the disk said so; a broken rule of ours or a failed disk ends the node at once, with nothing
/// more sent, because a node that may be wrong must not speak.</remarks>
public sealed class NodeHost : INodeLogObserver, IAsyncDisposable
{
    private const long TimerMilliseconds = 3_600_000;

    private static readonly Duration StuckAfter = Duration.FromSeconds(20);

    private readonly NodeHostParts _parts;
    private readonly INode _node;
    private readonly Outbox<NodeEffect> _outbox = new();
    private readonly List<NodeInput> _batch = [];
    private readonly RecentSteps _recent = new();
    private readonly SendBatcher _sends;
    private readonly PendingRequests _requests = new();
    private readonly TaskCompletionSource _completion =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly TaskCompletionSource _mayStop =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private readonly long _origin;
    private readonly ITimer _timer;
    private readonly INodeLog _log;
    private readonly IWorkloadRunner? _workloads;
    private readonly ResourceSampler? _sampler;
    private readonly JobFileDisk? _files;
    private readonly NodeProcess _process;
    private Instant? _armed;
    private bool _appended;
    private long _busySince = long.MaxValue;
    private volatile bool _isServing;
    private volatile bool _isStopping;
    private volatile bool _isDraining;
    private volatile Exception? _failure;
    private volatile DiskShortage? _shortage;

    private NodeHost(NodeHostParts parts)
    {
        _parts = parts;
        _node = parts.Node;
        _sends = new SendBatcher(parts.Transport);
        _origin = parts.Time.GetTimestamp();
        _log = parts.OpenLog(this);
        _process = new NodeProcess(_node, _log.Recovered.LastLsn);
        _workloads = parts.Workloads?.Invoke(input => parts.Mailbox.Signal(input));
        if (parts.Files is { } directory)
            _files = new JobFileDisk(directory, told => parts.Mailbox.Signal(new NodeInput.FileUsed(told)));
        _timer = parts.Time.CreateTimer(
            _ => parts.Mailbox.Signal(new NodeInput.Tick(Wall())), null, Timeout.InfiniteTimeSpan,
            Timeout.InfiniteTimeSpan);
        if (parts.SampleInterval is { } interval)
        {
            _sampler = new ResourceSampler(
                Id, interval, parts.Mailbox, _workloads, Now, parts.Time, parts.Logger,
                at => MachineReader.Read(at) with { DiskFreeBytes = parts.Files?.FreeBytes });
        }
    }

    public NodeId Id => _node.Id;

    /// <summary>Ends when the node has stopped: normally after <see cref="StopAsync"/>, with the cause after
    /// a failure.</summary>
    public Task Completion => _completion.Task;

    /// <summary>Whether the node has recovered and takes requests.</summary>
    public bool IsServing => _isServing;

    /// <summary>Whether the node has been in one batch for so long that it cannot take a cancellation.
    /// </summary>
    public bool IsStuck => Now().Nanoseconds - Volatile.Read(ref _busySince) > StuckAfter.Nanoseconds;

    /// <summary>Whether the node was asked to stop and still works.</summary>
    public bool IsDraining => _isDraining;

    /// <summary>What the node's disk has no room for; null while it has.</summary>
    public DiskShortage? DiskShortage { get => _shortage; private set => _shortage = value; }

    /// <summary>Opens the log and starts the node.</summary>
    public static NodeHost Start(NodeHostParts parts)
    {
        var host = new NodeHost(parts);
        var seed = RandomNumberGenerator.GetBytes(sizeof(ulong));
        parts.Mailbox.Signal(new NodeInput.Started(
            host._log.Recovered, BitConverter.ToUInt64(seed), host._log.Boot, host.Wall())
        {
            Entropy = RandomNumberGenerator.GetBytes(32),
            Files = host._files?.Found ?? [],
            Crashes = parts.Crashes?.Recent ?? [],
        });
        host._log.ForgetRecovered();
        _ = Task.Run(host.RunAsync);
        return host;
    }

    /// <summary>This start's identity.</summary>
    public BootId Boot => _log.Boot;

    /// <summary>Gives the node an input from a peer; waits while the node is busy. False when it has stopped.
    /// </summary>
    public ValueTask<bool> DeliverAsync(NodeInput input, CancellationToken cancellation) =>
        _parts.Mailbox.PostAsync(input, cancellation);

    /// <summary>Asks the node as a client of this process.</summary>
    public async Task<ClientResponse> AskAsync(ClientRequest request, CancellationToken cancellation)
    {
        if (_isStopping || Completion.IsCompleted) return PendingRequests.Stopped;
        var (id, answer) = _requests.Open();
        try
        {
            if (!await _parts.Mailbox.PostAsync(new NodeInput.ClientRequested(id, request), cancellation))
                return PendingRequests.Stopped;
            return await answer.WaitAsync(cancellation);
        }
        finally
        {
            _requests.Forget(id);
        }
    }

    /// <summary>Has the node end its work and hand over what it leads; after <paramref name="within"/> at the
    /// latest, or when the node has ended, this returns.</summary>
    public async Task DrainAsync(Duration within)
    {
        _isDraining = true;
        _parts.Mailbox.Signal(new NodeInput.StopAsked(within));
        await Task.WhenAny(_mayStop.Task, Completion);
    }

    /// <summary>Lets the node say goodbye, waits for its log and its workloads, then ends it. Returns once it
    /// has ended; how it ended is in <see cref="Completion"/>.</summary>
    public async Task StopAsync()
    {
        _parts.Mailbox.Signal(new NodeInput.Shutdown());
        try
        {
            await Completion;
        }
        catch (NodeFailedException)
        {
            // Whoever asked for the end got it; the cause stays in Completion for whoever wants it.
        }
    }

    public async ValueTask DisposeAsync() => await StopAsync();

    void INodeLogObserver.OnDurable(long lsn) => _parts.Mailbox.Signal(new NodeInput.Durable(lsn));

    void INodeLogObserver.OnSnapshotDurable(long lsn) =>
        _parts.Mailbox.Signal(new NodeInput.SnapshotDurable(lsn));

    void INodeLogObserver.OnSpaceChanged(DiskShortage? shortage)
    {
        DiskShortage = shortage;
        if (shortage is null) ShellLog.DiskFreed(_parts.Logger, Id);
        else ShellLog.DiskFull(_parts.Logger, Id, shortage);
        _parts.Mailbox.Signal(new NodeInput.DiskSpaceChanged(shortage is not null));
    }

    void INodeLogObserver.OnFailed(Exception failure) => Fail(failure);

    /// <summary>Ends the node because what it runs on failed: it steps no more and nothing more is
    /// sent.</summary>
    public void Fail(Exception failure)
    {
        // The loop may be in the middle of a batch: it looks at this before every effect.
        _failure ??= failure;
        _parts.Transport.Abort();
        _parts.Mailbox.Close();
    }

    private async Task RunAsync()
    {
        try
        {
            while (!_isStopping && _failure is null && await _parts.Mailbox.WaitAsync()) RunBatch();
            if (_failure is null) await FlushAsync();
        }
        // Whatever the machine or an effect threw, its state can no longer be trusted: the node ends.
        catch (Exception e)
        {
            _failure ??= e;
            _parts.Transport.Abort();
            if (e is not DiskFailureException) _parts.Crashes?.Write(e, _recent.Describe());
        }

        await EndAsync();
    }

    private void RunBatch()
    {
        _parts.Mailbox.Drain(_batch, _parts.Options.BatchMax);
        // To read a long log at the start may take any time.
        if (_isServing) Volatile.Write(ref _busySince, Now().Nanoseconds);
        try
        {
            foreach (var input in _batch)
            {
                if (_failure is not null) break;
                Handle(input);
            }

            if (_appended) _log.Flush();
            _appended = false;
        }
        finally
        {
            // Also when a step threw: those before it were right.
            _batch.Clear();
            if (_failure is null) _sends.Flush();
            Volatile.Write(ref _busySince, long.MaxValue);
        }

        ArmTimer();
    }

    private void Handle(NodeInput input)
    {
        if (input is NodeInput.Tick) _armed = null;
        if (!_process.Admit(input, Now())) return;
        while (_failure is null && _process.Gate.TryRelease(out var released)) CarryOut(released);
        if (input is NodeInput.ResourcesSampled sampled)
        {
            _sampler?.OnTaken();
            input = sampled with { Certificate = _parts.Certificates?.Report() };
        }

        Step(input is NodeInput.Tick ? new NodeInput.Tick(Wall()) : input);
        // Other threads read these two.
        if (input is NodeInput.Started) _isServing = true;
        if (_process.IsStopping) _isStopping = true;
    }

    private void Step(NodeInput input)
    {
        var now = Now();
        _recent.OnInput(input, now);
        _process.Step(input, now, _outbox);
        _parts.Observe?.Invoke(input, now);
        foreach (var effect in _outbox.Effects)
        {
            if (_failure is not null) return;
            _recent.OnEffect(effect);
            if (_process.Gate.Offer(effect)) CarryOut(effect);
        }
    }

    private void CarryOut(NodeEffect effect)
    {
        switch (effect)
        {
            case NodeEffect.Send send:
                _sends.Add(send.To, send.Message);
                break;
            case NodeEffect.SendDatagram datagram:
                _parts.Transport.SendDatagram(datagram.To, datagram.Message);
                break;
            case NodeEffect.Append append:
                _log.Append(append.Record);
                _appended = true;
                break;
            case NodeEffect.Snapshot snapshot:
                _log.Snapshot(snapshot.Lsn, snapshot.State);
                _appended = true;
                break;
            case NodeEffect.Reply reply:
                _requests.Answer(reply.RequestId, reply.Response);
                break;
            case NodeEffect.UseFile use:
                Invariant.Holds(_files is not null);
                _files.Execute(use.Order);
                break;
            case NodeEffect.AllowStop:
                _mayStop.TrySetResult();
                break;
            case NodeEffect.Emit emit:
                _parts.Telemetry.On(Id, emit.Event);
                break;
            default:
                Invariant.Holds(_workloads is not null);
                JobScope.Run(Subjects.FindJob(effect), () => CarryOut(effect, _workloads));
                break;
        }
    }

    private void CarryOut(NodeEffect effect, IWorkloadRunner workloads)
    {
        switch (effect)
        {
            case NodeEffect.StartWorkload start:
                workloads.Start(start.Attempt, start.Workflow, start.MemoryLimit);
                break;
            case NodeEffect.StopWorkload stop:
                workloads.Stop(stop.Attempt, stop.Signal);
                break;
            case NodeEffect.RenewLease renew:
                workloads.RenewLease(BootTimeOf(renew.Until));
                break;
            case NodeEffect.ThrottleWorkload throttle:
                workloads.Throttle(throttle.Attempt, throttle.Order);
                break;
            case NodeEffect.HoldRamp hold:
                workloads.HoldRamp(hold.Attempt, hold.IsHeld);
                break;
            default:
                throw new UnreachableException($"unhandled {effect}");
        }
    }

    private async Task FlushAsync()
    {
        _isServing = false;
        using var late = new CancellationTokenSource(_parts.Options.StopWithin, _parts.Time);
        using var wake = late.Token.Register(_parts.Mailbox.Close);
        while (_failure is null && !_process.MayEnd && await _parts.Mailbox.WaitAsync()) RunBatch();
        var unwritten = _process.Gate.AppendedLsn - _process.Gate.DurableLsn;
        if (_failure is null && unwritten > 0)
            ShellLog.StoppedBeforeDurable(_parts.Logger, Id, unwritten, _parts.Options.StopWithin);
    }

    private async Task EndAsync()
    {
        _isServing = false;
        _isStopping = true;
        if (_failure is not null) _parts.Transport.Abort();
        if (_failure is InvariantViolationException broken)
            ShellLog.InvariantBroken(_parts.Logger, Id, broken);
        else if (_failure is IdTakenException taken) ShellLog.IdTaken(_parts.Logger, Id, taken.Message);
        else if (_failure is not null) ShellLog.NodeFailed(_parts.Logger, Id, _failure);
        try
        {
            await _timer.DisposeAsync();
            if (_sampler is not null) await _sampler.DisposeAsync();
            if (_workloads is not null) await _workloads.DisposeAsync();
            if (_files is not null) await _files.DisposeAsync();
            _log.Stop();
            _parts.Crashes?.Dispose();
        }
        catch (Exception e)
        {
            _failure ??= e;
            ShellLog.NodeFailed(_parts.Logger, Id, e);
        }

        _parts.Mailbox.Close();
        _requests.Close();
        if (_failure is null) _completion.SetResult();
        else _completion.SetException(new NodeFailedException(Id, _failure));
    }

    private void ArmTimer()
    {
        var next = _process.NextDeadline;
        if (next == _armed) return;
        _armed = next;
        // Rounded up: a timer that fires early would only have to be set again.
        var wait = next == Instant.Never
            ? Timeout.InfiniteTimeSpan
            : TimeSpan.FromMilliseconds(
                Math.Clamp(((next - Now()).Nanoseconds / 1_000_000) + 1, 1, TimerMilliseconds));
        _timer.Change(wait, Timeout.InfiniteTimeSpan);
    }

    private Instant Now() => new((long)(
        (Int128)(_parts.Time.GetTimestamp() - _origin) * 1_000_000_000 / _parts.Time.TimestampFrequency));

    private long BootTimeOf(Instant instant)
    {
        // Read first: what stops this process between the two clocks makes a lease shorter, never longer.
        var boot = Os.Clock.GetTimestamp();
        return boot + (instant - Now()).Nanoseconds;
    }

    private WallTime Wall() => new(_parts.Time.GetUtcNow().ToUnixTimeMilliseconds());
}
