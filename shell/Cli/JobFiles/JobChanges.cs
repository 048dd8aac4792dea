using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>What a command changes in the job that it reads.</summary>
internal sealed record JobChanges
{
    /// <summary>Of <c>--var</c>.</summary>
    public IReadOnlyList<(string Name, string Value)> Variables { get; init; } = [];

    /// <summary>Of <c>--env</c>, the strongest first.</summary>
    public IReadOnlyList<SavedValue> Saved { get; init; } = [];

    public string? Scale { get; init; }

    /// <summary>Empty for all.</summary>
    public IReadOnlyList<string> Workflows { get; init; } = [];

    /// <summary>Whether a variable may be meant for another job of the same command.</summary>
    public bool IsForSeveral { get; init; }
}
