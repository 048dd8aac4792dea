using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Reads the value of <c>-F</c>: a name, a text or a file, and fields after semicolons.</summary>
internal sealed partial class CurlPart
{
    private readonly string _text;
    private readonly bool _isUpload;
    private readonly List<string> _headers = [];
    private string? _type;
    private string? _fileName;
    private int _at;

    private CurlPart(string text) =>
        (_text, _isUpload, _at) = (text, text is ['@', ..], text is ['@' or '<', ..] ? 1 : 0);

    /// <summary>Null, with a note, if it is no part that a job can send.</summary>
    /// <param name="isLiteral">For <c>--form-string</c>.</param>
    public static RecordedPart? Read(string option, bool isLiteral, CurlData data, ConvertedJob job)
    {
        if (option.Split('=', 2) is not [var name, var value])
        {
            job.Note($"left out the part {RawText.Shown(option)}, which has no =");
            return null;
        }

        if (isLiteral) return new RecordedPart(name, value, null);
        if (value is not ['(', ..] && option != "=)") return new CurlPart(value).Read(name, data, job);
        job.Note("a job has no parts within parts; the job sends them one after another");
        return null;
    }

    private RecordedPart Read(string name, CurlData data, ConvertedJob job)
    {
        var isFile = _at > 0;
        var word = Word();
        var isInType = false;
        while (_at < _text.Length && _text[_at] == ';') isInType = ReadField(isInType, name, data, job);
        if (_at < _text.Length)
            job.Note($"left out all but the first file of the part '{name}'; give each file its own -F");
        var path = isFile ? data.PathOf(word) : null;
        var fileName = _isUpload ? _fileName ?? JobFolder.BaseName(word) : isFile ? null : _fileName;
        var type = _type ?? TypeOf(fileName) ?? (isFile ? TypeOf(word) : null);
        if (_type is null && fileName is null && type == "text/plain") type = null;
        if (_isUpload && path == word && fileName != "-") type ??= MultipartBodies.AnyBytes;
        // The content of <file is a plain field, which a job file holds as a text.
        if (!_isUpload && path is not null && job.Folder.Read(path) is not null) path = null;
        return new RecordedPart(name, path is not null ? null : isFile ? data.Read(word) : word, path)
        {
            FileName = fileName,
            Type = type,
            Headers = _headers,
        };
    }

    // Returns whether a field that curl does not know would continue the type, as a charset does.
    private bool ReadField(bool isInType, string name, CurlData data, ConvertedJob job)
    {
        var start = _at;
        var field = Field().Match(_text, _at);
        _at += field.Length;
        switch (field.Groups[1].Value.ToLowerInvariant())
        {
            case "type" when !isInType:
                _type = Unquoted().Trim();
                return true;
            case "filename":
                _fileName = Word();
                return false;
            case "headers":
                var header = Word();
                _headers.AddRange(header is ['@' or '<', .. var file]
                    ? data.Read(file).Split('\r', '\n').Where(line => line is not ("" or ['#', ..]))
                    : [header]);
                return false;
            case not "encoder" when isInType:
                Unquoted();
                _type += _text[start.._at].TrimEnd();
                return true;
            default:
                Word();
                if (_text[(start + 1).._at].Trim() is not "" and var rest)
                    job.Note($"left out ';{RawText.Shown(rest)}' of the part '{name}'; if it belongs to the "
                        + "value, use --form-string");
                return false;
        }
    }

    private string Word()
    {
        if (Quoted().Match(_text, _at) is not { Success: true } quoted) return Unquoted().Trim(' ', '\t');
        _at += quoted.Length;
        // Curl skips what follows the closing quote.
        Unquoted();
        return Escape().Replace(quoted.Groups[1].Value, "$1");
    }

    private string Unquoted()
    {
        var start = _at;
        while (_at < _text.Length && _text[_at] != ';' && !(_isUpload && _text[_at] == ',')) _at++;
        return _text[start.._at];
    }

    // The endings that curl knows.
    private static string? TypeOf(string? file) => Path.GetExtension(file)?.ToLowerInvariant() switch
    {
        ".gif" => "image/gif",
        ".jpg" or ".jpeg" => "image/jpeg",
        ".png" => "image/png",
        ".svg" => "image/svg+xml",
        ".txt" => "text/plain",
        ".htm" or ".html" => "text/html",
        ".pdf" => "application/pdf",
        ".xml" => "application/xml",
        _ => null,
    };

    [GeneratedRegex(@"\G;\s*(?:(type|filename|headers|encoder)=)?", RegexOptions.IgnoreCase)]
    private static partial Regex Field();

    [GeneratedRegex("""\G\s*"((?>\\[\\"]|[^"])*)" """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Quoted();

    [GeneratedRegex("""\\([\\"])""")]
    private static partial Regex Escape();
}
