using System.Net;
using System.Text;
using System.Text.Json;
using CsCheck;
using Hyperscale.Det.Results;

namespace Hyperscale.Det.Tests.Core.Results;

public sealed class SecretMaskTests
{
    private static readonly Func<string, string>[] Encodings =
    [
        text => text,
        Uri.EscapeDataString,
        text => WebUtility.UrlEncode(text),
        text => WebUtility.HtmlEncode(text),
        text => JsonEncodedText.Encode(text).ToString(),
        text => JsonEncodedText.Encode(JsonEncodedText.Encode(text).ToString()).ToString(),
        text => Uri.EscapeDataString(Uri.EscapeDataString(text)),
        text => Uri.EscapeDataString(JsonEncodedText.Encode(text).ToString()),
        text => Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text)),
        Base64,
        text => Base64($"a:{text}"),
        text => $"xyz{Base64(text)}",
        text => Base64(Uri.EscapeDataString($"({text})")),
        text => Base64($"abc:{text}").Replace('+', '-').Replace('/', '_'),
    ];

    [Fact]
    public void A_secret_is_masked_in_every_encoding() =>
        Gen.String[Gen.Char["abXY14 +%&;#\\\"'<>/=äß€"], 4, 30].Select(text => $"q{text}q").Sample(
            secret =>
            {
                var mask = new SecretMask([secret]);
                foreach (var encode in Encodings)
                    Assert.Matches(@"^\(\*\*\*=*\)$", mask.Of($"({encode(secret)})"));
            },
            iter: 300);

    [Theory]
    [InlineData("got correct-hor", "got ***")]
    [InlineData("\"a corr\"...", "\"a ***\"...")]
    [InlineData("correct-horse-b|", "***|")]
    [InlineData("CORRECT-HORSE-BATTERY.example", "***.example")]
    [InlineData("a correct answer", "a correct answer")]
    public void The_beginning_of_a_secret_is_masked_if_it_is_long_or_was_cut(string text, string shown) =>
        Assert.Equal(shown, new SecretMask(["correct-horse-battery"]).Of(text));

    [Fact]
    public void A_short_secret_is_masked_and_an_empty_one_masks_nothing() =>
        Assert.Equal("pin=*** ok", new SecretMask(["42", ""]).Of("pin=42 ok"));

    [Fact]
    public void A_short_secret_is_masked_in_Basic_authentication_but_not_in_every_word()
    {
        var (basic, other) = (Base64("me:7"), Base64("a 7 b"));

        Assert.Equal($"***== {other}", new SecretMask(["7"]).Of($"{basic} {other}"));
    }

    [Fact]
    public void A_secret_of_one_letter_is_masked_in_Base64() =>
        Assert.Equal("***==", new SecretMask(["7"]).Of(Base64("7")));

    [Fact]
    public void A_body_that_is_no_text_keeps_its_other_bytes()
    {
        var seen = new SeenRequest(0, null) { RequestBody = (byte[])[0xFF, .. "(pässword)"u8, 0xFE] };

        var shown = new SecretMask(["pässword"]).Of(seen, int.MaxValue);

        Assert.Equal((byte[])[0xFF, .. "(***)"u8, 0xFE], shown.RequestBody.ToArray());
    }

    private static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
}
