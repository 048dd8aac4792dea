using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Results.Tools.Counts;

/// <summary>A counter for each of the first names, and one called <c>other</c> for all later names.</summary>
/// <remarks>So a name has all its numbers or none. <c>other</c> is the last entry, which tells merges and
/// thresholds that the list was cut.</remarks>
/// <param name="countMax">With <c>other</c>.</param>
internal sealed class NamedCounts<TKey, T>(int countMax, TKey other, Func<T> create)
    where TKey : notnull
    where T : class
{
    private readonly OrderedDictionary<TKey, T> _named = [];
    private T? _rest;

    public IEnumerable<KeyValuePair<TKey, T>> All =>
        _rest is null ? _named : _named.Append(new(other, _rest));

    public T this[TKey name] => _named.TryGetValue(name, out var known) ? known
        : _named.Count < countMax - 1 ? _named[name] = create()
        : _rest ??= create();
}

public static class NamedCounts
{
    /// <summary>A name of the script that fits a result, and is neither empty nor taken for the rest.
    /// </summary>
    public static string Own(string name) => Fitted(name, JobLimits.NameLengthMax) switch
    {
        "" => "unnamed",
        NamedSums.Other => $"{NamedSums.Other} (script)",
        var own => own,
    };

    /// <summary>A name that is too long ends with a checksum of the whole, so that two stay apart.</summary>
    public static string Fitted(string name, int lengthMax)
    {
        if (name.Length <= lengthMax) return ErrorText.OneLine(name, lengthMax);
        var end = $"~{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 3)}";
        return ErrorText.OneLine(name, lengthMax - end.Length) + end;
    }
}
