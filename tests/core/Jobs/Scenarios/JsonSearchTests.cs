using System.Text;
using System.Text.Json;
using CsCheck;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class JsonSearchTests
{
    private const string Document =
        """{ "a": { "b c": [1, { "id": "x\u00e9" }, [3.50, true]] }, "none": null, "a.b": "dots" }""";

    private static readonly string[] Pieces =
        ["{", "}", "[", "]", ",", ":", "\"a\"", "\"b\"", "1", "null", "true", " ", "\"\\ud800\"", "\"", "x"];

    [Theory]
    [InlineData("$.a['b c'][1].id", "xé")]
    [InlineData("$.a['b c'][-1][0]", "3.50")]
    [InlineData("$.a['b c'][2]", "[3.50, true]")]
    [InlineData("$['a.b']", "dots")]
    [InlineData("$.none", null)]
    [InlineData("$.a.id", null)]
    [InlineData("$.a['b c'][3]", null)]
    [InlineData("$.a['b c'][-4]", null)]
    public void A_value_is_found_at_its_path(string path, string? value) =>
        Assert.Equal(value, JsonSearch.Find(Encoding.UTF8.GetBytes(Document), JsonPath.TryParse(path)!));

    [Fact]
    public void A_mark_of_the_encoding_is_skipped() =>
        Assert.Equal("1", JsonSearch.Find("\uFEFF{ \"a\": 1 }"u8, JsonPath.TryParse("$.a")!));

    [Theory]
    [InlineData("a")]
    [InlineData("$a")]
    [InlineData("$.")]
    [InlineData("$..a")]
    [InlineData("$.a[*]")]
    [InlineData("$.a[")]
    [InlineData("$['a")]
    [InlineData("$['a'")]
    public void Other_paths_are_refused(string path) => Assert.Null(JsonPath.TryParse(path));

    [Fact]
    public void Any_bytes_are_searched_without_a_fault() =>
        Gen.Int[0, Pieces.Length - 1].Array[0, 12].Sample(chosen =>
        {
            var text = string.Concat(chosen.Select(i => Pieces[i]));
            var found = JsonSearch.Find(Encoding.UTF8.GetBytes(text), JsonPath.TryParse("$.a")!);
            if (found is null || !IsJson(text)) return;
            using var document = JsonDocument.Parse(text);
            Assert.True(document.RootElement.TryGetProperty("a", out _));
        }, iter: 5000);

    private static bool IsJson(string text)
    {
        try
        {
            JsonDocument.Parse(text).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
