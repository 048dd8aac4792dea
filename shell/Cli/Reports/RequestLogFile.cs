using System.Globalization;
using System.Text;
using System.Text.Json;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Cli.Reports;

/// <summary>The file with single requests. Each load process writes a part, and they are joined at the end.
/// </summary>
internal sealed class RequestLogFile(
    string path, bool wantsOnlyFailures, CliContext context, long bytesMax = RequestLogFile.UsualBytesMax)
    : IDisposable
{
    private const long UsualBytesMax = 256 * 1024 * 1024;

    private readonly DirectoryInfo _parts = Directory.CreateDirectory($"{path}.{Path.GetRandomFileName()}");
    private long _written;
    private long _beyondLimit;
    private long _tooFast;
    private int _wholeParts;

    public RequestLogOrder Order => new(_parts.FullName, wantsOnlyFailures, bytesMax);

    /// <summary>Call it when all load has ended. It tells what the file has, and what it lacks.</summary>
    /// <param name="unlogged">The workflows that run a program.</param>
    public void Join(IEnumerable<string> unlogged)
    {
        try
        {
            using var file = new StreamWriter(path) { NewLine = "\n" };
            var parts = _parts.GetFiles();
            Merge(parts, file);
            var reasons = ListGaps(parts.Length - _wholeParts, unlogged).ToList();
            foreach (var (count, reason) in reasons)
            {
                var (number, text) = (count ?? "null", JsonEncodedText.Encode(reason));
                file.WriteLine($$"""{"leftOut":{{number}},"reason":"{{text}}"}""");
            }

            var what = Figures.Counted(_written, wantsOnlyFailures ? "failed request" : "request");
            context.WriteError($"{path} has {what}" + string.Concat(
                reasons.Select(gap => $"; it lacks {gap.Count ?? "those"} {gap.Reason}")));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The job's exit code matters more.
            context.WriteError($"cannot write {path}: {e.Message}");
        }
    }

    public void Dispose() => _parts.Delete(recursive: true);

    private IEnumerable<(string? Count, string Reason)> ListGaps(int cutParts, IEnumerable<string> unlogged)
    {
        if (_beyondLimit > 0)
            yield return (Number(_beyondLimit), $"beyond its limit of {bytesMax / 1024 / 1024} MiB");
        if (_tooFast > 0) yield return (Number(_tooFast), "that came faster than they could be written");
        if (cutParts > 0) yield return (null,
            "that a load process had not written when it ended, or its disk failed");
        foreach (var workflow in unlogged) yield return (null,
            $"of workflow {workflow}, which runs a program");

        static string Number(long count) => count.ToString(CultureInfo.InvariantCulture);
    }

    private void Merge(FileInfo[] parts, StreamWriter file)
    {
        var next = new PriorityQueue<IEnumerator<string>, string>(StringComparer.Ordinal);
        foreach (var part in parts) Advance(File.ReadLines(part.FullName).GetEnumerator());

        var bytes = 0L;
        while (next.TryDequeue(out var lines, out var line))
        {
            // The processes see each other's lines a moment late, so together they can have too many.
            bytes += Encoding.UTF8.GetByteCount(line) + 1;
            if (bytes > bytesMax) _beyondLimit++;
            else file.WriteLine(line);
            if (bytes <= bytesMax) _written++;
            Advance(lines);
        }

        void Advance(IEnumerator<string> lines)
        {
            var line = lines.MoveNext() ? lines.Current : "";
            if (line.EndsWith('}'))
            {
                next.Enqueue(lines, line);
                return;
            }

            lines.Dispose();
            if (line.Split(
                ',') is not [RequestLogOrder.LeftOutLine, var beyondLimit, [_, ..] tooFast]) return;

            _beyondLimit += long.Parse(beyondLimit, CultureInfo.InvariantCulture);
            _tooFast += long.Parse(tooFast, CultureInfo.InvariantCulture);
            _wholeParts++;
        }
    }
}
