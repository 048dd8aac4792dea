using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads the results that a command has written to a file.</summary>
internal static class ResultFile
{
    private const int LineBytesMax = 64 * 1024 * 1024;

    /// <summary>How the command ended, with its numbers.</summary>
    public static WorkloadReport Read(string path, int exitCode, Duration ran)
    {
        var results = new ToolResults();
        try
        {
            using var file = File.OpenRead(path);
            Read(file, results);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            results.Refuse(e is FileNotFoundException ? "the command has not written it" : e.Message);
        }

        var load = new MeasuredLoad(results.ToStats(ran));
        var isFault = exitCode == 0 && results.Fault is not null;
        return new WorkloadReport(
            WorkloadNumbers.Of(load), exitCode, isFault ? $"results {path}: {results.Fault}" : null);
    }

    internal static void Read(Stream file, ToolResults results)
    {
        var lines = new LineReader(file, LineBytesMax);
        ResultReader? reader = null;
        while (lines.TryRead(out var line))
        {
            reader ??= ReaderOf(line);
            if (!reader.Read(line, results)) results.Refuse("it has lines that are not results");
        }

        if (lines.IsBroken) results.Refuse($"a line has over {lines.LengthMax} bytes");
        if (reader is null) results.Refuse("it is empty");
        reader?.End(results);
    }

    // By the first line: the formats of tools that others can write begin with the names of their columns.
    private static ResultReader ReaderOf(ReadOnlySpan<byte> line)
    {
        if (line.StartsWith(JMeterReader.FirstColumn)) return new JMeterReader(null);
        if (line.StartsWith(K6Reader.FirstColumn)) return new K6Reader(null);
        if (line.TrimEnd(" \r"u8).SequenceEqual("{"u8)) return new ArtilleryReader();
        return line.StartsWith("{\"url\":"u8) ? new AutocannonReader(null) : new ResultLines();
    }
}
