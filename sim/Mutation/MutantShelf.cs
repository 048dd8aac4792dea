using System.Reflection;

namespace Hyperscale.Det.Sim.Mutation;

/// <summary>The mutants and the source files that they change, embedded in this assembly.</summary>
public static class MutantShelf
{
    private const string MutantPrefix = "mutants/";

    private static readonly Assembly Own = typeof(MutantShelf).Assembly;

    // A build on Windows writes backslashes into the names of resources.
    private static readonly Dictionary<string, string> ResourcesByPath =
        Own.GetManifestResourceNames().ToDictionary(name => name.Replace('\\', '/'), StringComparer.Ordinal);

    /// <summary>Every mutant, by folder and name.</summary>
    /// <exception cref="InvalidDataException">A mutant is invalid.</exception>
    public static IReadOnlyList<Mutant> All =>
    [
        .. Names(MutantPrefix).Select(path => Mutant.TryRead(path[(path.LastIndexOf('/') + 1)..], Text(path),
            out var mutant, out var fault)
            ? mutant
            : throw new InvalidDataException(fault)),
    ];

    /// <summary>Null if there is no such mutant.</summary>
    public static Mutant? Named(string name) =>
        All.FirstOrDefault(mutant => mutant.Name == name) ?? MutantSample.Named(name);

    /// <summary>The names of generated mutants that change no behaviour.</summary>
    internal static IEnumerable<string> Harmless => Text("harmless").Split('\n')
        .Where(line => line.Length > 0 && line[0] is not ('#' or ' ')).Select(line => line.Split(':')[0]);

    /// <summary>The source files of core and the load generator, by path.</summary>
    public static IReadOnlyDictionary<string, string> Sources => field ??=
        new SortedDictionary<string, string>(
            Names("core/").Concat(Names("shell/")).ToDictionary(name => name, Text), StringComparer.Ordinal);

    internal static IEnumerable<string> Names(string prefix) => ResourcesByPath.Keys
        .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
        .Order(StringComparer.Ordinal);

    private static string Text(string name)
    {
        using var reader = new StreamReader(Own.GetManifestResourceStream(ResourcesByPath[name])!);
        return reader.ReadToEnd().ReplaceLineEndings("\n");
    }
}
