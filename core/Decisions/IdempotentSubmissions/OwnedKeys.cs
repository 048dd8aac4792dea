using System.Globalization;
using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.IdempotentSubmissions;

/// <summary>Gives each token's name its own keys, so that two teams can both use <c>build-42</c>.</summary>
/// <remarks>The ledger stores <c>~GROUP~DIGEST</c> for the owner's key. The group is that of the bare key, so
/// one leader knows both. A structured key keeps its sequence and nonce, and so never becomes new again.
/// </remarks>
public static class OwnedKeys
{
    private const char Mark = '~';
    private const int DigestDigits = 32;

    /// <param name="group">The ledger group of <paramref name="bare"/>.</param>
    public static IdempotencyKey Create(IdempotencyKey bare, string owner, int group)
    {
        if (bare.TryGetSequence(out var series, out var sequence))
            return IdempotencyKey.Of(Digest(series.ClientId, owner, group), sequence, series.Nonce);

        var isKey = IdempotencyKey.TryParse(Digest(bare.Text, owner, group), out var owned);
        Invariant.Holds(isKey);
        return owned;
    }

    /// <summary>The group that an owner's key names; null for a bare key.</summary>
    public static int? FindGroup(IdempotencyKey key)
    {
        var text = key.Text;
        if (text is not [Mark, ..]) return null;

        var digestAt = text.IndexOf(Mark, 1) + 1;
        if (digestAt == 0 || text.Length < digestAt + DigestDigits) return null;

        var digits = text.AsSpan(1, digestAt - 2);
        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var group)
            ? group
            : null;
    }

    // A key has no line break, so no two pairs of key and owner give the same bytes.
    private static string Digest(string text, string owner, int group)
    {
        var digest = PayloadFingerprint.Of(Encoding.UTF8.GetBytes($"{text}\n{owner}"));
        return string.Create(CultureInfo.InvariantCulture, $"{Mark}{group}{Mark}{digest}");
    }
}
