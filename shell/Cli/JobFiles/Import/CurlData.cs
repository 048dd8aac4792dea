namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>What <c>-d</c> and its relatives send, and the files that options read.</summary>
internal sealed class CurlData(ShellCommand command, ConvertedJob job)
{
    public static string[] Options =>
        ["data", "data-ascii", "data-binary", "data-raw", "data-urlencode", "json"];

    /// <summary>Whether a word of a command can name standard input.</summary>
    public static bool NamesInput(string word) =>
        word.Split(';')[0] is var name
        && (name.EndsWith('-') || name.EndsWith("/dev/stdin", StringComparison.Ordinal));

    /// <summary>The file behind a name; null for standard input that is no file.</summary>
    public string? PathOf(string name) => name is "-" or "/dev/stdin" ? command.InputFile : name;

    /// <summary>What a file or standard input holds; empty, with a note, if that is not known.</summary>
    public string Read(string name)
    {
        var path = PathOf(name);
        if (path is null && command.Input is { } input) return input;
        if (path is not null && job.Folder.Read(path) is { } bytes) return RawText.Of(bytes);
        job.NoteLoss(path is null
            ? "left out what curl reads from standard input; save it as a file and name that with @"
            : $"left out the content of {path}, which cannot be read; convert in the folder that has it");
        return "";
    }

    /// <summary>The file that is the whole body as it is; null if there is none.</summary>
    public string? WholeFile(List<(string Name, string Value)> options)
    {
        if (options is not [(not ("data-raw" or "data-urlencode") and var option, ['@', .. var name])])
            return null;
        if (PathOf(name) is not { } path) return null;
        if (option is "data-binary" or "json") return path;
        if (job.Folder.Read(path) is { } bytes) return bytes.AsSpan().ContainsAny("\r\n\0"u8) ? null : path;
        job.Note($"curl removes the line breaks of {path}, and the job sends the file as it is");
        return path;
    }

    public string Joined(List<(string Name, string Value)> options)
    {
        var joined = "";
        foreach (var (option, value) in options)
        {
            if (joined != "" && option != "json") joined += "&";
            joined += (option, value) switch
            {
                ("data-urlencode", _) or ("url-query", not ['+', ..]) => Encoded(value),
                ("url-query", _) => value[1..],
                ("data-binary" or "json", ['@', .. var name]) => Read(name),
                ("data" or "data-ascii", ['@', .. var name]) =>
                    string.Concat(Read(name).Split('\r', '\n', '\0')),
                _ => value,
            };
        }

        return joined;
    }

    // One of content, =content, name=content, @file and name@file. An equals sign wins, wherever it is.
    private string Encoded(string value)
    {
        var at = value.IndexOf('=', StringComparison.Ordinal);
        if (at < 0) at = value.IndexOf('@', StringComparison.Ordinal);
        var isFile = at >= 0 && value[at] == '@';
        var content = RawText.FormEncoded(isFile ? Read(value[(at + 1)..]) : value[(at + 1)..], "-._~");
        return at <= 0 || (isFile && content == "") ? content : $"{value[..at]}={content}";
    }
}
