using System.Diagnostics;
using System.Text;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Shell.Load.Targets;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Http;

/// <summary>Sends generated cases with the load generator and with curl, and compares what came of them.
/// </summary>
internal static class Cases
{
    /// <summary>Goes through the steps once for each row, whose values are <c>${c.v0}</c> and so on.
    /// </summary>
    public static async Task<AttemptStats> RunAsync(
        string steps, IEnumerable<IEnumerable<string>> rows, string version = "1.1")
    {
        var files = Directory.CreateTempSubdirectory("cases-").FullName;
        try
        {
            var table = rows.Select(row => row.ToList()).ToList();
            await File.WriteAllLinesAsync(Path.Combine(files, "c.csv"), table
                .Prepend([.. table[0].Select((_, i) => $"v{i}")])
                .Select(row => string.Join(',', row.Select(value => $"\"{value}\""))));
            return await Loads.RunAsync(Loads.Config("http://127.0.0.1/", 25_000, vus: 16) with
            {
                FilesDirectory = files,
                Scenario = $$"""
                    { "http": { "version": "{{version}}", "timeout": "20s" }, "steps": [{{steps}}],
                      "data": { "c": { "file": "c.csv", "pick": "unique" } } }
                    """,
            });
        }
        finally
        {
            Directory.Delete(files, recursive: true);
        }
    }

    /// <summary>Its exit code. Skips the test if curl is not installed.</summary>
    public static async Task<int> CurlAsync(params IEnumerable<string> arguments)
    {
        var path = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
            .Select(folder => Path.Combine(folder, "curl")).FirstOrDefault(File.Exists);
        Missing.SkipWhen(path is null, "curl is not installed");
        var start = new ProcessStartInfo(path, ["-q", "-s", "-g", "--noproxy", "*", "-m", "60", .. arguments])
        {
            RedirectStandardOutput = true,
        };
        using var curl = Process.Start(start)!;
        await curl.StandardOutput.ReadToEndAsync();
        await curl.WaitForExitAsync();
        return curl.ExitCode;
    }

    /// <summary>Fails with the number of cases that differ, and the first of them.</summary>
    public static void AssertSame(
        IReadOnlyList<string> inputs, IReadOnlyList<string> judge, IReadOnlyList<string> ours)
    {
        var differences = Enumerable.Range(0, inputs.Count).Where(i => judge[i] != ours[i])
            .Select(i => $"{inputs[i]}\n  judge: {judge[i]}\n  ours:  {ours[i]}\n").ToList();
        Assert.True(
            differences.Count == 0,
            $"{differences.Count} of {inputs.Count} differ\n{string.Concat(differences.Take(8))}");
    }

    /// <param name="body">Each character is one byte.</param>
    public static ScriptedResponse Respond(int status, IEnumerable<string> headers, string body = "") => new(
        $"HTTP/1.1 {status} X\r\n{string.Concat(headers.Select(header => $"{header}\r\n"))}"
        + $"Content-Length: {body.Length}\r\n\r\n{body}");

    public static string? Header(this ScriptedRequest request, string name) => request.Text.Split("\r\n")
        .FirstOrDefault(line => line.StartsWith($"{name}: ", StringComparison.OrdinalIgnoreCase))?
        [(name.Length + 2)..];

    /// <summary>The bytes of a text, each as one character.</summary>
    public static string Bytes(string text, Encoding? charset = null) =>
        Encoding.Latin1.GetString((charset ?? Encoding.UTF8).GetBytes(text));
}
