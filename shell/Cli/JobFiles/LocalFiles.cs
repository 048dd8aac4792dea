using System.Security.Cryptography;
using System.Text.Encodings.Web;
using System.Text.Json;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.JobFile.Parts;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.Generator.Tables;
using Hyperscale.Det.Shell.Platform;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A file on this machine that travels with a job.</summary>
internal sealed record LocalFile(JobFileRef Description, string Path)
{
    public bool IsScriptWithCarriageReturns { get; init; }

    /// <summary>What travels in place of the file at its path; null for that file.</summary>
    public byte[]? Made { get; init; }

    /// <exception cref="IOException"/>
    public byte[] Read() => Made ?? File.ReadAllBytes(Path);
}

/// <summary>The files beside a job file that the job uses.</summary>
internal sealed class LocalFiles(string folder, ClientWords client, Func<string, FileSource> findSource)
{
    private const int Megabyte = 1024 * 1024;

    public IReadOnlyList<LocalFile> Found { get; private set; } = [];

    /// <summary>Looks at the files; reports those that are missing or too large.</summary>
    public void Read(IReadOnlyList<JobFileUse> uses, List<JobFault> faults)
    {
        if (uses.Count > 0 && CryptoLibrary.Fault is { } lack)
        {
            faults.Add(new JobFault("$", $"uses files, but {lack}"));
            return;
        }

        var found = new List<LocalFile>();
        foreach (var use in uses)
        {
            if (Describe(use.Name, findSource(use.Name), out var fault) is { } file) found.Add(file);
            else faults.Add(new JobFault(use.Path, fault));
        }

        Found = found;
        var bytes = found.Sum(file => file.Description.Bytes);
        if (uses.Count > FileLimits.FilesMax)
            faults.Add(new JobFault(
                "$", $"uses {uses.Count} files; at most {FileLimits.FilesMax} are allowed"));
        if (bytes > FileLimits.JobBytesMax)
            faults.Add(new JobFault(
                "$",
                $"uses files of {Size(bytes)} together; at most {Size(FileLimits.JobBytesMax)} are allowed"));
    }

    /// <summary>Habits of Windows that make commands fail elsewhere, with a message that hides why.</summary>
    /// <param name="words">Of all commands of the job.</param>
    public IEnumerable<JobNote> NotesFor(IReadOnlyList<string> words)
    {
        // A load tool reads its script itself.
        foreach (var file in Found.Where(file => words.Count > 0 && file.IsScriptWithCarriageReturns))
            yield return new JobNote(
                "$",
                $"the script {file.Description.Name} has Windows line endings (CRLF), so Linux and macOS "
                    + "cannot run it; save it with LF");
        foreach (var word in words.Distinct().Where(word => word.Contains('\\', StringComparison.Ordinal)))
        {
            if (Found.Any(file => file.Description.Name == JobFileName.Of(word)))
                yield return new JobNote(
                    "$", $"a command has {word}, which only Windows finds; write {word.Replace('\\', '/')}");
        }
    }

    /// <summary>The job file with its files described.</summary>
    /// <param name="described">Those that it describes itself.</param>
    public ReadOnlyMemory<byte> DescribeIn(ReadOnlyMemory<byte> job, IReadOnlyList<JobFileRef> described)
    {
        using var document = JsonDocument.Parse(job);
        using var buffer = new MemoryStream();
        using (var writer = new Utf8JsonWriter(
            buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            writer.WriteStartObject();
            foreach (var field in document.RootElement.EnumerateObject())
                if (field.Name != "files") field.WriteTo(writer);
            writer.WritePropertyName("files");
            BlockWriter.Write(writer, described.Concat(Found.Select(local => local.Description)));
            writer.WriteEndObject();
        }

        return buffer.ToArray();
    }

    private LocalFile? Describe(string name, FileSource source, out string fault)
    {
        fault = "";
        var path = Path.Combine(folder, source.Path);
        try
        {
            // Others may write to it meanwhile: the length and the hash are of the same bytes.
            var length = new FileInfo(path).Length;
            var bytes = length <= FileLimits.BytesMax ? File.ReadAllBytes(path) : null;
            if (bytes is not null && source.Rows is { } order) bytes = WholeRowFile.Write(
                source.Path, bytes, order);
            if (bytes?.Length <= FileLimits.BytesMax)
            {
                var hash = Convert.ToHexStringLower(SHA256.HashData(bytes));
                return new LocalFile(new JobFileRef(name, hash, bytes.Length), path)
                {
                    Made = source.Rows is null ? null : bytes,
                    IsScriptWithCarriageReturns = IsScript(name, bytes)
                        && bytes.AsSpan(0, bytes.AsSpan().IndexOf((byte)'\n') + 1).EndsWith("\r\n"u8),
                };
            }

            var size = bytes is null ? Size(length) : $"{Size(bytes.Length)} as whole rows";
            fault = $"names {path}, which has {size}; at most {Size(FileLimits.BytesMax)} are allowed";
        }
        catch (InvalidDataException e)
        {
            fault = $"cannot be used: {Figures.Clean(ClippedText.Of(e.Message, DataFileCheck.MessageMax))}";
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            fault = $"names {path}, which does not exist; {OtherCase(path)}";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            fault = $"names {path}, which cannot be read: {e.Message}";
        }

        return null;
    }

    private static bool IsScript(string name, ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith("#!"u8) || name.EndsWith(".sh", StringComparison.OrdinalIgnoreCase);

    // Other systems do not tell the case of letters apart.
    private string OtherCase(string path)
    {
        var folder = new DirectoryInfo(Path.GetDirectoryName(path)!);
        var like = folder.Exists
            ? folder.EnumerateFiles().FirstOrDefault(file =>
                file.Name.Equals(Path.GetFileName(path), StringComparison.OrdinalIgnoreCase))
            : null;
        return like is null
            ? client.WhereFilesAre
            : $"there is {like.Name}, and letter case counts";
    }

    // Rounded up, so that one byte too many does not read like the limit.
    private static string Size(long bytes) => bytes >= Megabyte
        ? FormattableString.Invariant($"{Math.Ceiling(bytes * 10m / Megabyte) / 10:0.#} MiB")
        : FormattableString.Invariant($"{bytes} bytes");
}
