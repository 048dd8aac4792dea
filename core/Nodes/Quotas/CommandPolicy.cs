using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Nodes.Quotas;

/// <summary>Decides which commands and load tools a worker runs, and whether they get its variables.
/// </summary>
/// <remarks>A command can do whatever its user can. So where others can submit, none runs unless the operator
/// allows it or another user runs it.</remarks>
public sealed record CommandPolicy
{
    /// <summary>Of a worker that only its own user reaches, and whose operator has said nothing.</summary>
    public static readonly CommandPolicy Default = new();

    /// <summary>Whether the operator has allowed commands.</summary>
    public bool IsAllowed { get; init; }

    /// <summary>The only programs that run; null for all. <c>*</c> stands for any part of a name.</summary>
    public IReadOnlyList<string>? Programs { get; init; }

    /// <summary>Whether commands run as a user who is neither the worker's nor root.</summary>
    public bool HasOtherUser { get; init; }

    /// <summary>Whether others than its own user can send the worker jobs, whatever their gate says.
    /// </summary>
    public bool IsShared { get; init; }

    /// <summary>Whether the worker is part of <c>run</c> or <c>dev</c>, and so has no file.</summary>
    public bool IsEmbedded { get; init; }

    /// <summary>The job as a gate stores it that serves others than its own user.</summary>
    public static JobSpec MarkAsShared(JobSpec job)
    {
        if (job.Workflows.All(workflow => workflow.Program is null)) return job;

        var marked = job.Workflows.Select(
            workflow => workflow with { IsFromSharedGate = workflow.Program is not null });
        return job with { Workflows = [.. marked] };
    }

    /// <summary>Whether a command gets the worker's variables and working directory.</summary>
    public bool SharesEnvironment(WorkflowSpec workflow) => !IsAllowed && !MayBeFromOthers(workflow);

    /// <summary>Why the worker does not run the workflow, and which line allows it; null if it runs.
    /// </summary>
    public string? FindRefusal(WorkflowSpec workflow)
    {
        if (workflow.Program is not { } program) return null;

        if (Programs is { } listed)
        {
            if (listed.Any(pattern => Matches(pattern, program))) return null;
            var known = listed.Count == 0 ? "it runs no commands" : $"it allows {string.Join(", ", listed)}";
            return $"this worker does not allow the command {program}; {known}; {Advise(program)}";
        }

        if (IsAllowed || HasOtherUser || !MayBeFromOthers(workflow)) return null;
        return $"this worker runs no commands, because others can submit jobs; {Advise(program)}";
    }

    private bool MayBeFromOthers(WorkflowSpec workflow) => IsShared || workflow.IsFromSharedGate;

    private string Advise(string program)
    {
        if (IsEmbedded) return $"to allow it, start the cluster with --allow-command {program}";

        // A whole line would replace the other members of commands, such as its user.
        var change = Programs is null
            ? $"writes \"commands\": {{ \"allowed\": [\"{program}\"] }} into"
            : $"adds \"{program}\" to commands.allowed in";
        return $"to allow it, the operator {change} the cluster file or the worker's node file, and starts "
            + "the worker with the new file";
    }

    // A star stands for no slash, so that it does not allow other directories.
    private static bool Matches(string pattern, string program)
    {
        if (pattern == program) return true;

        var wanted = pattern.Split('/');
        var given = program.Split('/');
        if (wanted.Length != given.Length || given.Any(name => name is "." or "..")) return false;
        return wanted.Zip(given).All(pair => MatchesName(pair.First, pair.Second));
    }

    private static bool MatchesName(string pattern, string name)
    {
        var pieces = pattern.Split('*');
        if (pieces.Length == 1) return pattern == name;
        if (!name.StartsWith(pieces[0], StringComparison.Ordinal)) return false;

        var rest = name[pieces[0].Length..];
        foreach (var piece in pieces[1..^1])
        {
            var at = rest.IndexOf(piece, StringComparison.Ordinal);
            if (at < 0) return false;
            rest = rest[(at + piece.Length)..];
        }

        return rest.EndsWith(pieces[^1], StringComparison.Ordinal);
    }
}
