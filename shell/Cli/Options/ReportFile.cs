using System.Text.Json;
using Hyperscale.Det.Shell.Cli.Reports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Node.Pages;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>A file for the result of a job. The end of its name says in which format.</summary>
internal sealed class ReportFile
{
    /// <summary>What <c>run</c> always writes.</summary>
    public const string Name = "report.json";

    /// <summary>The formats, for help and messages.</summary>
    public const string Formats = ".html, .json, .csv, .xml (JUnit) or .md (a summary)";

    private readonly Func<StatusJson, string> _format;

    private ReportFile(string path, Func<StatusJson, string> format) => (Path, _format) = (path, format);

    public string Path { get; }

    /// <summary>Checks that the file can be written, before the job starts.</summary>
    /// <exception cref="CliException">It cannot, or its format is unknown.</exception>
    public static ReportFile At(string path)
    {
        var file = new ReportFile(path, FormatOf(path));
        Probe(path);
        return file;
    }

    /// <summary>Creates the file's directory.</summary>
    /// <exception cref="CliException">The file cannot be written.</exception>
    public static void Probe(string path) => Try(path, () =>
    {
        if (System.IO.Path.GetDirectoryName(path) is { Length: > 0 } directory)
            Directory.CreateDirectory(directory);
        var probe = path + ".new";
        File.WriteAllBytes(probe, []);
        File.Delete(probe);
        // Windows replaces no file that another program has open, as Excel does.
        if (OperatingSystem.IsWindows() && File.Exists(path))
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.None).Dispose();
    });

    /// <summary>Replaces an older file in one step.</summary>
    public static void Write(string path, string text) => Try(path, () =>
    {
        File.WriteAllText(path + ".new", text);
        try
        {
            File.Move(path + ".new", path, overwrite: true);
        }
        finally
        {
            File.Delete(path + ".new");
        }
    });

    /// <summary>Writes the result of an ended job. A file that fails does not cost the others.</summary>
    /// <exception cref="CliException">Names each file that failed.</exception>
    public static void WriteAll(IEnumerable<ReportFile> files, StatusJson status)
    {
        List<string> faults = [];
        foreach (var file in files)
        {
            try
            {
                Write(file.Path, file._format(status));
            }
            catch (CliException e)
            {
                faults.AddRange(e.Messages);
            }
        }

        if (faults.Count > 0) throw new CliException(ExitCode.Usage, faults);
    }

    private static Func<StatusJson, string> FormatOf(string path) =>
        System.IO.Path.GetExtension(path).ToUpperInvariant() switch
        {
            ".HTML" or ".HTM" => HtmlReport.Write,
            ".JSON" => status =>
                JsonSerializer.Serialize(EndedReport.Of(status), ApiJson.Indented.ReportJson) + "\n",
            ".CSV" => CsvReport.Write,
            ".XML" => JUnitReport.Write,
            ".MD" => MarkdownReport.Write,
            _ => throw new CliException(
                ExitCode.Usage, $"the format of {path} is unknown; use a name that ends with {Formats}"),
        };

    private static void Try(string path, Action action)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"cannot write {path}: {e.Message}; choose another place");
        }
    }
}
