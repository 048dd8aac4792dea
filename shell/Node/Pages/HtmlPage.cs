using System.Net;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;

namespace Hyperscale.Det.Shell.Node.Pages;

/// <summary>A whole HTML document in one file, which loads nothing from elsewhere.</summary>
internal sealed class HtmlPage
{
    private const string Style = "style.css";

    /// <param name="scripts">Names of embedded files, in their order.</param>
    /// <param name="data">JSON for the scripts, in the element <c>data</c>; no <c>&lt;</c> may be in it.
    /// </param>
    public HtmlPage(string title, IReadOnlyList<string> scripts, string? data = null)
    {
        var style = Read(Style);
        // Names of one page must not meet those that a browser has.
        var script = $"(() => {{\n'use strict';\n{string.Concat(scripts.Select(Read))}}})();\n";
        Policy = $"default-src 'none'; script-src '{HashOf(script)}'; style-src '{HashOf(style)}'; "
            + "connect-src 'self'; base-uri 'none'; form-action 'none'";
        Text = $"""
            <!doctype html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="{Policy}">
            <title>{WebUtility.HtmlEncode(title)}</title>
            <style>{style}</style>
            </head>
            <body>
            <main><noscript>This page needs JavaScript.</noscript></main>
            {(data is null ? "" : $"<script type=\"application/json\" id=\"data\">{data}</script>")}
            <script>{script}</script>
            </body>
            </html>

            """;
    }

    public string Text { get; }

    /// <summary>The <c>Content-Security-Policy</c>: only the scripts and styles of this page.</summary>
    public string Policy { get; }

    private static string HashOf(string text) =>
        $"sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}";

    private static string Read(string name)
    {
        using var stream = Assembly.GetExecutingAssembly().GetManifestResourceStream($"pages/{name}")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }
}
