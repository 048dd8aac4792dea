using System;
using System.Collections.Generic;
using System.IO;
using System.Linq;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Microsoft.Build.Framework;

namespace Hyperscale.Det.Shell.packaging.notices;

/// <summary>A task of MSBuild that collects the copyrights, licences and notices of NuGet packages.</summary>
public sealed class WriteNotices : Microsoft.Build.Utilities.Task
{
    private readonly List<string> _texts = new List<string>();

    /// <summary>The files of packages that become part of the program.</summary>
    [Required]
    public ITaskItem[] Assets { get; set; }

    /// <summary>The folder with texts for packages that only name their licence.</summary>
    [Required]
    public string Texts { get; set; }

    [Required]
    public string Destination { get; set; }

    public override bool Execute()
    {
        var page = new StringBuilder("Hyperscale.Det contains these libraries. Their terms follow below.\n");
        var manifests = Assets.Select(asset => ManifestAbove(asset.GetMetadata("FullPath"))).Distinct();
        foreach (var manifest in manifests.OrderBy(Path.GetFileName, StringComparer.Ordinal))
            page.Append(EntryOf(manifest));
        for (var i = 0; i < _texts.Count; i++) page.Append($"\n======== Text {i + 1}\n\n{_texts[i]}\n");
        File.WriteAllText(Destination, page.ToString());
        return !Log.HasLoggedErrors;
    }

    private string EntryOf(string manifest)
    {
        var fields = XDocument.Load(manifest).Descendants().ToLookup(field => field.Name.LocalName);
        string Field(string name) => fields[name].FirstOrDefault()?.Value;
        var (id, licence) = (Field("id"), Field("license") ?? "not named");
        var folder = Path.GetDirectoryName(manifest);
        var given = licence.Split(new[] { " OR " }, StringSplitOptions.None).Prepend(id)
            .Select(name => Path.Combine(Texts, name + ".txt")).Where(File.Exists);
        var terms = FilesIn(folder, "^licen[cs]e").Concat(given).Take(1).ToList();
        if (terms.Count == 0)
            Log.LogError($"{id} has no text of its licence ({licence}). Add it as {Texts}{id}.txt");
        var numbers = string.Join(", ", terms.Concat(FilesIn(folder, "notice")).Select(NumberOf));
        return $"\n{id} {Field("version")}\n  {Field("copyright") ?? "By " + Field("authors")}\n"
            + $"  {licence}; see text {numbers}\n";
    }

    private int NumberOf(string file)
    {
        var text = File.ReadAllText(file).Replace("\r\n", "\n").Trim('\n');
        if (!_texts.Contains(text)) _texts.Add(text);
        return _texts.IndexOf(text) + 1;
    }

    private static IEnumerable<string> FilesIn(string folder, string pattern) => Directory.GetFiles(folder)
        .Where(file => Regex.IsMatch(Path.GetFileName(file), pattern, RegexOptions.IgnoreCase))
        .OrderBy(file => file, StringComparer.Ordinal);

    private static string ManifestAbove(string asset)
    {
        for (var folder = Directory.GetParent(asset); folder != null; folder = folder.Parent)
            if (folder.GetFiles("*.nuspec").FirstOrDefault() is FileInfo found) return found.FullName;
        throw new FileNotFoundException($"{asset} is in no NuGet package, so its licence is unknown");
    }
}
