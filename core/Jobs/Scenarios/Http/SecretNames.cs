using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace Hyperscale.Det.Jobs.Scenarios.Http;

/// <summary>Knows the names of headers, fields and values that hold a secret.</summary>
internal static class SecretNames
{
    private static readonly ImmutableArray<string> Parts =
    [
        "authoriz", "authoris", "cookie", "token", "secret", "passw", "passphrase", "sess", "credential",
        "signature", "apikey", "csrf", "xsrf", "jwt", "bearer", "saml",
    ];

    // Within longer words these are harmless: author, keyword, passenger, shipping.
    private static readonly ImmutableArray<string> Words =
        ["auth", "key", "pass", "pwd", "pw", "pin", "otp", "sid", "sig", "ticket"];

    public static bool IsSecret(string name) =>
        Parts.Any(part => name.Contains(part, StringComparison.OrdinalIgnoreCase))
        || Regex.Split(name, "[^A-Za-z]+|(?<=[a-z])(?=[A-Z])")
            .Any(word => Words.Contains(word, StringComparer.OrdinalIgnoreCase));
}
