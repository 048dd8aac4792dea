using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Scenarios;

/// <summary>One request of a scenario, and what follows from its answer.</summary>
/// <param name="Name">Unique in the scenario.</param>
public sealed record StepSpec(string Name, RequestSpec Request)
{
    /// <summary>Null for a plain request.</summary>
    public WebSocketSpec? WebSocket { get; init; }

    /// <summary>Null unless it reads its answer as events.</summary>
    public StreamSpec? Stream { get; init; }

    public IReadOnlyList<ExtractSpec> Extracts { get; init; } = [];

    public IReadOnlyList<CheckSpec> Checks { get; init; } = [];

    public ThinkTime? Think { get; init; }

    /// <summary>Null if the step always runs.</summary>
    public StepCondition? Condition { get; init; }

    /// <summary>How often it runs in a row.</summary>
    public int Repeat { get; init; } = 1;

    /// <summary>Whether a user sends it before its first run, apart from the load.</summary>
    public bool IsSetup { get; init; }

    /// <summary>Null unless it is in a list that a run takes by chance.</summary>
    public StepBranch? Branch { get; init; }

    /// <summary>The texts that it sends, and those that it compares an answer with.</summary>
    public IEnumerable<TextTemplate> Texts => ((IEnumerable<TextTemplate?>)
    [
        Request.Url, Request.Auth?.Value, .. Request.Headers.Select(header => header.Value),
        .. Request.Body?.Texts ?? [], .. (WebSocket?.Sends ?? []).Select(message => message.Value),
        .. AnswerSyntax.TextsOf(this),
    ]).OfType<TextTemplate>();

    /// <summary>The step without these objects among its headers. An equal header of its own stays.</summary>
    public StepSpec Without(IEnumerable<TemplateField> headers) => this with
    {
        Request = Request with
        {
            Headers = [.. Request.Headers.Where(own => !headers.Any(other => ReferenceEquals(own, other)))],
        },
    };
}

/// <summary>Which list of which <c>choose</c> a step is in, both from 0.</summary>
/// <param name="Weights">Of all lists of that choice.</param>
public sealed record StepBranch(int Choice, int List, IReadOnlyList<int> Weights);

/// <param name="Expect">Statuses that count as success; empty for 200 to 399.</param>
public sealed record RequestSpec(
    string Method,
    TextTemplate Url,
    IReadOnlyList<TemplateField> Headers,
    RequestBody? Body,
    IReadOnlyList<int> Expect,
    Duration Timeout)
{
    public AuthSpec? Auth { get; init; }

    /// <summary>How many redirects are followed.</summary>
    public int Redirects { get; init; }
}

/// <summary>A named text, such as a header.</summary>
public sealed record TemplateField(string Name, TextTemplate Value);

/// <summary>User name and password, joined by a colon, or a token.</summary>
public sealed record AuthSpec(bool IsBearer, TextTemplate Value);

/// <summary>A pause after a step, evenly random between the two.</summary>
public sealed record ThinkTime(Duration From, Duration To);

/// <summary>The body of a request.</summary>
public abstract record RequestBody
{
    private RequestBody() { }

    internal virtual IEnumerable<string> Files => [];

    internal IEnumerable<TextTemplate?> Texts => this switch
    {
        Text text => [text.Value],
        Form form => form.Fields.Select(one => one.Value),
        Multipart multipart => multipart.Parts.Select(part => part.Text),
        _ => [],
    };

    /// <param name="IsObject">Whether the job file has it as JSON. Then it brings its content type.</param>
    public sealed record Text(TextTemplate Value, bool IsObject) : RequestBody;

    public sealed record File(string Name) : RequestBody
    {
        internal override IEnumerable<string> Files => [Name];
    }

    /// <summary><c>application/x-www-form-urlencoded</c>.</summary>
    public sealed record Form(IReadOnlyList<TemplateField> Fields) : RequestBody;

    /// <summary><c>multipart/form-data</c>.</summary>
    public sealed record Multipart(IReadOnlyList<FormPart> Parts) : RequestBody
    {
        internal override IEnumerable<string> Files => Parts.Select(part => part.File).OfType<string>();
    }
}

/// <summary>A part of a multipart form: a text or a file.</summary>
/// <param name="ContentType">Null for none, or <c>application/octet-stream</c> for a file.</param>
public sealed record FormPart(string Name, TextTemplate? Text, string? File, string? ContentType);
