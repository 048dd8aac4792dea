using Hyperscale.Det.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Nodes.Worker;

/// <content>The files of running attempts. A workload starts once all of its files are on disk.</content>
public sealed partial class WorkerNode
{
    /// <summary>How long an attempt waits for its files.</summary>
    private static readonly Duration FilesTerm = Duration.FromMinutes(5);

    private readonly NodeFiles _files;

    // Attempts that have not started, with the files that are missing.
    private readonly SortedMap<AttemptKey, SortedKeys<FileId>> _awaited = [];

    private Turn Turn => new(_now, _outbox);

    private IEnumerable<FileId> NeededFiles =>
        _running.Values.SelectMany(workload => workload.Spec.Files).Select(file => file.Id).Distinct();

    /// <summary>Starts a workload, or fetches its files first.</summary>
    /// <param name="manager">Who is asked for them first.</param>
    private void Prepare(AttemptKey attempt, WorkflowSpec workflow, NodeId manager)
    {
        var missing = new SortedKeys<FileId>(
            workflow.Files.Select(file => file.Id).Where(file => !_files.Has(file, _now)));
        if (missing.Count == 0)
        {
            Run(attempt, workflow);
            return;
        }

        _awaited.Add(attempt, missing);
        _stopAt.Set(attempt, _now + FilesTerm);
        // A file that cannot come is settled at once.
        foreach (var file in missing.ToList()) _files.Want(file, Turn, manager);
    }

    private void OnFileSettled(FileEffect.Settle settled, Turn turn)
    {
        foreach (var (attempt, missing) in _awaited.ToList())
        {
            if (!missing.Contains(settled.File)) continue;
            var workload = _running[attempt];
            if (settled.Fault is { } fault)
            {
                var name = workload.Spec.Files.First(file => file.Id == settled.File).Name;
                Stop(attempt, workload, StopCause.NoFiles, $"the file {name} did not arrive: {fault}");
                continue;
            }

            missing.Remove(settled.File);
            if (missing.Count > 0 || workload.Cause is not null) continue;
            _awaited.Remove(attempt);
            Run(attempt, workload.Spec);
        }
    }

    private void EndWithoutFiles(AttemptKey attempt, Workload workload)
    {
        var late = workload.Spec.Files.FirstOrDefault(file => _awaited[attempt].Contains(file.Id));
        if (workload.Cause is null)
            Stop(
                attempt, workload, StopCause.NoFiles,
                $"the file {late?.Name} did not arrive within {FilesTerm}");
        OnWorkloadExited(new NodeInput.WorkloadExited(attempt, null, RunStats.None, default, null));
        _awaited.Remove(attempt);
    }

    private void CheckFiles()
    {
        _files.CheckInvariants();
        foreach (var (attempt, missing) in _awaited)
        {
            Invariant.Holds(_running.ContainsKey(attempt));
            Invariant.Holds(missing.Count > 0 || _running[attempt].Cause is not null);
        }
    }
}
