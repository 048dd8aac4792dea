using System.Text.Json.Nodes;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

internal enum SightingRole : byte
{
    /// <summary>Any value that is long enough for a token.</summary>
    Token,
    Id,

    /// <summary>The name that a server has given to a new item.</summary>
    Name,
}

/// <summary>A value in a recorded response that a request of the recording sends.</summary>
/// <param name="Source">The extract that gives it; null if none does.</param>
internal sealed record Sighting(string Value, RecordedStep Step, JsonObject? Source, SightingRole Role)
{
    /// <inheritdoc cref="ValueShapes.FindKind"/>
    public string Kind { get; init; } = "";

    /// <summary>Whether it is found by its place in a list, where another item can be next time.</summary>
    public bool IsInList { get; init; }

    /// <summary>How often the response has its source; null if that cannot vary. A list with one row looks
    /// like a single item, but has more matches once other users add to it.</summary>
    public int? Matches { get; init; }
}
