using System.Buffers.Text;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Http;

/// <summary>What the header <c>Keep-Alive</c> says, for example <c>timeout=5, max=100</c>.</summary>
/// <param name="Seconds">After which the server closes an idle connection; null if it does not say.</param>
/// <param name="IsUsedUp">Whether it takes no further request on this connection.</param>
internal readonly record struct KeepAlive(int? Seconds, bool IsUsedUp)
{
    private const long Second = 1_000_000_000;

    /// <summary>How many nanoseconds after a response the next request may still use the
    /// connection.</summary>
    /// <remarks>The response and the request need time on their way, so it is a second less than the server
    /// says. Some servers round a timeout below a second down to 0.</remarks>
    public long? IdleMax => Seconds switch
    {
        null => null,
        0 => Second / 10,
        1 => Second / 2,
        var seconds => (seconds - 1) * Second,
    };

    /// <summary>With what a further header says. Parts that it does not understand are ignored.</summary>
    public KeepAlive With(ReadOnlySpan<byte> value)
    {
        var result = this;
        foreach (var range in value.SplitAny(",;"u8))
        {
            var part = value[range];
            var equals = part.IndexOf((byte)'=');
            var digits = part[(equals + 1)..].Trim(" \t\""u8);
            if (equals < 0 || !Utf8Parser.TryParse(digits, out int number, out _) || number < 0) continue;
            var name = part[..equals].Trim(" \t"u8);
            if (Ascii.EqualsIgnoreCase(name, "timeout"u8)) result = result with { Seconds = number };
            if (Ascii.EqualsIgnoreCase(name, "max"u8)) result = result with { IsUsedUp = number == 0 };
        }

        return result;
    }
}
