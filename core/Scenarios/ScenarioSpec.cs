using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>What the virtual users of a workflow do: requests in order, and the values in them.</summary>
/// <param name="Variables">Their values are drawn once for each run through the steps.</param>
/// <param name="Seed">The same seed draws the same values, if it <see cref="RepeatsValues"/>.</param>
public sealed record ScenarioSpec(
    IReadOnlyList<StepSpec> Steps,
    IReadOnlyList<VariableSpec> Variables,
    IReadOnlyList<DataSpec> Data,
    long Seed)
{
    public HttpVersion Version { get; init; } = HttpVersion.Http11;

    /// <summary>How many users share a connection of HTTP/2.</summary>
    public int Streams { get; init; } = 1;

    public TlsSpec? Tls { get; init; }

    /// <summary>The URL of the HTTP proxy that all its requests go through; null for none.</summary>
    public TextTemplate? Proxy { get; init; }

    /// <summary>Null if each user sends its setup steps only once.</summary>
    public SetupAgain? SetupAgain { get; init; }

    /// <summary>The headers that its steps share, as the very objects that the steps have. It is empty unless
    /// that decides how long a value lasts (<see cref="SetupValues"/>).</summary>
    public IReadOnlyList<TemplateField> SharedHeaders { get; init; } = [];

    /// <summary>Whether nodes of protocol 4.5 would read its text, and do something else.</summary>
    public bool HasValueSyntax => SharedHeaders.Count > 0 || Steps.Any(AnswerSyntax.ComparesWithNull);

    public bool HasUuids => Variables.Any(variable => variable.Source is VariableSource.Uuid);

    /// <summary>Whether chance decides anything in it.</summary>
    public bool IsRandom => HasUuids
        || Variables.Any(variable => variable.Source is VariableSource.Random or VariableSource.OneOf)
        || Data.Any(data => data.Pick == RowPick.Random)
        || Steps.Any(step => step.Branch is not null || step.Think?.From != step.Think?.To
            || step.Extracts.Any(extract => extract.Match == MatchChoice.Random));

    /// <summary>Whether it has random values that follow from a seed in the job file.</summary>
    public bool RepeatsValues { get; init; }

    public bool RepeatsUuids => RepeatsValues && HasUuids;

    /// <summary>The counters and data files that never give the same value twice. One file can have several
    /// names, so each comes with what it draws from.</summary>
    public IEnumerable<(string Name, string Source)> UniqueValues =>
        Variables.Where(one => one.Source is VariableSource.Counter).Select(one => (one.Name, one.Name))
            .Concat(Data.Where(one => one.Pick == RowPick.Unique).Select(one => (one.Name, $"/{one.File}")));

    /// <summary>Names of all files that it uses, each once.</summary>
    public IReadOnlyList<string> Files =>
    [
        .. Data.Select(data => data.File)
            .Concat(Steps.SelectMany(step => step.Request.Body?.Files ?? []))
            .Concat(Tls?.Files ?? [])
            .Distinct(StringComparer.Ordinal),
    ];
}

/// <summary>When a user repeats its setup steps: after a time, or after an answer with a status.</summary>
public sealed record SetupAgain(Duration? After, IReadOnlyList<int> Statuses);

public enum HttpVersion : byte
{
    Http11,
    Http2,

    /// <summary>HTTP/2 if the server offers it in the TLS handshake, else HTTP/1.1.</summary>
    Auto,
}

/// <summary>How connections are secured. Files are PEM.</summary>
/// <param name="Authority">Certificates that are trusted instead of the system's.</param>
/// <param name="IsUnchecked">Whether any certificate of the server is accepted.</param>
public sealed record TlsSpec(string? Authority, string? Certificate, string? Key, bool IsUnchecked)
{
    internal IEnumerable<string> Files => new[] { Authority, Certificate, Key }.OfType<string>();
}
