using System.Globalization;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>Names for the reasons why TLS fails. Each begins with <see cref="Failed"/>.</summary>
public static partial class TlsErrors
{
    public const string Failed = "tls failed";

    public const string Expired = $"{Failed}: certificate expired";
    public const string NotYetValid = $"{Failed}: certificate not valid yet";
    public const string WrongName = $"{Failed}: certificate is for another name";
    public const string UnknownAuthority = $"{Failed}: certificate of an unknown authority";
    public const string NotForServers = $"{Failed}: certificate is not for servers";
    public const string InvalidCertificate = $"{Failed}: invalid certificate";
    public const string NoTls = $"{Failed}: the server does not speak TLS";
    public const string Closed = $"{Failed}: the server closed the connection";

    /// <summary>Begins the names of the server's alerts.</summary>
    public const string Alert = $"{Failed}: the server says ";

    // OpenSSL numbers the reasons that are alerts from here on.
    private const int FirstAlertReason = 1000;
    private const int ReasonMask = 0x7FFFFF;

    // RFC 8446, 6.
    private static readonly (int Number, string Name)[] Alerts =
    [
        (10, "unexpected message"), (20, "bad record mac"), (22, "record overflow"),
        (40, "handshake failure"), (42, "bad certificate"), (43, "unsupported certificate"),
        (44, "certificate revoked"), (45, "certificate expired"), (46, "certificate unknown"),
        (47, "illegal parameter"), (48, "unknown ca"), (49, "access denied"), (50, "decode error"),
        (51, "decrypt error"), (70, "protocol version"), (71, "insufficient security"),
        (80, "internal error"), (90, "user canceled"), (109, "missing extension"),
        (110, "unsupported extension"), (112, "unrecognized name"), (116, "certificate required"),
        (120, "no application protocol"),
    ];

    /// <summary>The server speaks none of the offered protocols (RFC 7301, 3.2).</summary>
    internal static string OfferRefused { get; } = OfAlert(120);

    /// <summary>Whether the server refuses the name that it was asked for, or has no certificate for it.
    /// </summary>
    internal static bool MayBeAboutName(string error) =>
        error is WrongName or UnknownAuthority or Closed || error == OfAlert(40) || error == OfAlert(80)
        || error == OfAlert(112);

    /// <param name="reason">OpenSSL's number for it.</param>
    /// <param name="text">OpenSSL's words for it.</param>
    internal static string Of(int reason, string text) =>
        reason - FirstAlertReason is >= 0 and <= byte.MaxValue and var alert
            ? OfAlert(alert)
            : $"{Failed}: {text}";

    /// <summary>Null if SslStream has only seen the connection end.</summary>
    /// <remarks>It has the reason only in the words of its system.</remarks>
    internal static string? Of(Exception exception)
    {
        var cause = exception;
        while (cause.InnerException is { } inner) cause = inner;
        if (cause is IOException) return null;
        if (OpenSslMessage().Match(cause.Message) is { Success: true, Groups: var parts })
        {
            var code = int.Parse(parts[1].Value, NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            return Of(code & ReasonMask, parts[2].Value);
        }

        var all = exception.ToString();
        foreach (var (number, name) in Alerts)
        {
            var word = name.Replace(" ", "", StringComparison.Ordinal);
            if (all.Contains($"alert: '{word}'", StringComparison.OrdinalIgnoreCase)) return OfAlert(number);
        }

        return $"{Failed}: {cause.Message.TrimEnd('.')}";
    }

    private static string OfAlert(int number) =>
        $"{Alert}'{Array.Find(Alerts, alert => alert.Number == number).Name ?? $"alert {number}"}'";

    [GeneratedRegex("error:([0-9A-F]{8}):[^:]*:[^:]*:([^:]+)")]
    private static partial Regex OpenSslMessage();
}
