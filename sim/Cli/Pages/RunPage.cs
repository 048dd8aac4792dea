using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace Hyperscale.Det.Sim.Cli.Pages;

/// <summary>One HTML file that shows one run, or two, and loads nothing from elsewhere.</summary>
internal static class RunPage
{
    private static readonly string[] Scripts =
    [
        "elements.js", "cells.js", "run.js", "diagram.js", "zoom.js", "steps.js", "trees.js", "panels.js",
        "main.js",
    ];

    /// <param name="runs">From <see cref="RunJson"/>.</param>
    public static string Of(IEnumerable<string> runs, RunDifference? difference = null)
    {
        var data = $$"""
            {"step":{{difference?.Step ?? -1}},"state":{{difference?.State ?? -1}},
            "runs":[{{string.Join(',', runs)}}]}
            """;
        var style = Read("style.css");
        var script = $"'use strict';\n{string.Concat(Scripts.Select(Read))}";
        var policy = $"default-src 'none'; script-src '{HashOf(script)}'; style-src '{HashOf(style)}'; "
            + "base-uri 'none'; form-action 'none'";
        return $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="{policy}">
            <title>hyperscale-sim</title>
            <style>{style}</style>
            </head>
            <body>
            {Read("body.html")}
            <script type="text/plain" id="data">{Packed(data)}</script>
            <script>{script}</script>
            </body>
            </html>

            """;
    }

    private static string Packed(string text)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.SmallestSize))
            gzip.Write(Encoding.UTF8.GetBytes(text));
        var packed = bytes.ToArray();
        // The header names the operating system (RFC 1952, 2.3.1). 255 is "unknown".
        packed[9] = 255;
        return Convert.ToBase64String(packed);
    }

    private static string HashOf(string text) =>
        $"sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}";

    private static string Read(string name)
    {
        using var stream = typeof(RunPage).Assembly.GetManifestResourceStream($"pages/{name}")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
