using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>What the name or the look of a recorded value says about it.</summary>
internal static partial class ValueShapes
{
    // These say nothing about which kind of item a value stands for.
    private static readonly HashSet<string> Fillers =
    [
        "id", "ids", "uuid", "uuids", "key", "number", "slug", "api", "rest", "json", "php", "aspx", "html",
        "index", "admin", "ajax", "graphql", "v", "data", "result", "results", "value", "variables", "input",
        "create", "new", "add", "save", "edit", "update", "delete", "remove", "list", "get", "search", "me",
    ];

    /// <summary>Whether a field with this name can identify an item.</summary>
    public static bool NamesId(string name) => NamesOnlyId(name) || KeyName().IsMatch(name);

    /// <summary>Whether such a field holds nothing that people type, unlike a phone number.</summary>
    public static bool NamesOnlyId(string name) => IdName().IsMatch(name);

    /// <summary>Whether a server may answer a write with the new item's name in such a field.</summary>
    public static bool NamesFile(string name) =>
        name.ToLowerInvariant() is "name" or "path" or "file" or "filename" or "handle";

    /// <summary>Whether it is a word of the application, such as the key to sort by, and no item's id.
    /// </summary>
    public static bool IsFixedName(SentValue sent) => sent.Value is "default" or "current" or "me" or "self"
        || (sent.Name.EndsWith("key", StringComparison.OrdinalIgnoreCase) && sent.Place != SentPlace.Path
            && sent.Value.All(letter => char.IsAsciiLetter(letter) || letter == '_'));

    /// <summary>Whether a URL or a message has a verb that removes an item.</summary>
    public static bool TellsRemoval(string text) => Removal().IsMatch(text);

    /// <summary>Whether a message has a verb that changes or removes an item.</summary>
    public static bool TellsChange(string text) => TellsRemoval(text) || Change().IsMatch(text);

    /// <summary>Whether it is the path of the form for a new item.</summary>
    public static bool TellsNew(string path) => NewItem().IsMatch(path);

    public static bool HasDate(string path) => Date().IsMatch(path);

    public static bool NamesToken(string name) => TokenName().IsMatch(name);

    /// <summary>Whether no two things share the value by chance.</summary>
    public static bool IsToken(string value) => !value.Any(char.IsWhiteSpace)
        && (value.Length >= 20 || (value.Length >= 8 && value.Any(char.IsAsciiDigit)));

    /// <summary>Whether an id is so long that an equal value in one recording is the same id.</summary>
    public static bool IsRare(string id) => id.Length >= 8 || (id.Length >= 5 && id.Any(char.IsAsciiDigit));

    public static bool IsNumber(string value) =>
        value is [>= '1' and <= '9', ..] && value.All(char.IsAsciiDigit);

    /// <summary>Whether a segment of a path is no name of a route or of a file.</summary>
    public static bool LooksLikeId(string value) => IsNumber(value) || RandomId().IsMatch(value);

    public static bool IsUrl(string value) =>
        value.StartsWith('/') || value.Contains("://", StringComparison.Ordinal);

    /// <summary>Whether it can stand in quotes in a selector, a path or a name.</summary>
    public static bool IsPlain(string text) => PlainText().IsMatch(text);

    /// <summary>The kind of item that the first telling name is about: <c>issue</c> for
    /// <c>parent_issue_id</c>, and for <c>/issues/7/edit</c>. Empty if no name tells.</summary>
    public static string FindKind(params IEnumerable<string> names) => names
        .Select(name => name.Split('/').Where(segment => !LooksLikeId(segment))
            .SelectMany(segment => Word().Matches(segment)).Select(word => word.Value.ToLowerInvariant())
            .LastOrDefault(word => !Fillers.Contains(word)))
        .OfType<string>()
        .Select(word => PluralEnd().Replace(word, ""))
        .FirstOrDefault("");

    /// <summary>Whether an id of one kind can be that of the other.</summary>
    public static bool AreAlike(string kind, string other, string id) =>
        kind == other || kind == "" || other == "" || IsRare(id);

    [GeneratedRegex(@"(\A|[_\[-])(?i:id|uuid)s?[\[\]]*\z|[a-z](Id|ID|Uuid|UUID)s?[\[\]]*\z")]
    private static partial Regex IdName();

    [GeneratedRegex(@"(\A|[_-])(?i:key|number|slug)s?\z|[a-z](Key|Number)s?\z")]
    private static partial Regex KeyName();

    [GeneratedRegex(@"/20\d\d/\d\d?/")]
    private static partial Regex Date();

    [GeneratedRegex("(?<![a-z])(?i:del|delete|remove|destroy|trash)(?![a-z])")]
    private static partial Regex Removal();

    [GeneratedRegex("(?<![a-z])(?i:update|edit|save|set|toggle|move|rename|archive|mutation)(?![a-z])")]
    private static partial Regex Change();

    [GeneratedRegex("(?<![a-z])(?i:new|add|create)(?![a-z])")]
    private static partial Regex NewItem();

    [GeneratedRegex("token|csrf|xsrf|nonce|sectok|authorization|form_?key", RegexOptions.IgnoreCase)]
    private static partial Regex TokenName();

    [GeneratedRegex(@"\A(?=(\D*\d){2})[A-Za-z0-9_-]{8,}\z|\A[A-Z]+-\d+\z")]
    private static partial Regex RandomId();

    [GeneratedRegex(@"\A[\w\[\]./:?=&@-]{1,100}\z")]
    private static partial Regex PlainText();

    [GeneratedRegex("[A-Z]?[a-z]+|[A-Z]+(?![a-z])")]
    private static partial Regex Word();

    // Both forms of a word lose their ends: "category" and "categories", "box" and "boxes".
    [GeneratedRegex(@"(?<=..)(ies|y|e?s|e)\z")]
    private static partial Regex PluralEnd();
}
