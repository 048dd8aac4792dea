using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile.Json;

/// <summary>Each slip in a job file's JSON is told with its place and what to write instead.</summary>
public sealed class JsonSyntaxTests
{
    private const string Typographic = " is a typographic quote; write \" instead";

    private const string File = """
        {
          "name": "x",
          "workflows": [
            { "name": "w", "kind": "http", "rate": 20, "duration": "2s" }
          ]
        }
        """;

    [Theory]
    [InlineData("\"rate\"", "\u201Crate\u201D", 36, "\u201C" + Typographic)]
    [InlineData("\"rate\"", "\"rate\u201D", 41, "\u201D" + Typographic)]
    [InlineData("\"http\"", "\u201Ehttp\u201C", 28, "\u201E" + Typographic)]
    [InlineData("\"http\"", "\"http\u201D", 33, "\u201D" + Typographic)]
    [InlineData("\"http\"", "'http'", 28, "' is not a quote in JSON; write \" around names and strings")]
    [InlineData("20", "0,5", 44, "0,5 has a decimal comma; write 0.5")]
    [InlineData("\"rate\"", "rate", 36, "rate has no quotes; write \"rate\"")]
    [InlineData("\"http\"", "http", 28, "http has no quotes; write \"http\"")]
    [InlineData("\"2s\"", "2s", 60, "2s has no quotes; write \"2s\"")]
    [InlineData("\"http\",", "\"http\"", 35, "a comma is missing before \"rate\"")]
    [InlineData("\"rate\":", "\"rate\"", 42, "a colon is missing after \"rate\"")]
    [InlineData("20,", "20;", 46, "a comma is needed here, not ;")]
    [InlineData("20,", ",", 44, "a value is needed here, not ,")]
    [InlineData("20,", "20,,", 47, "a name in quotes is needed here, not ,")]
    [InlineData("20", ".5", 44, ".5 is not a number; write it like 20 or 0.5")]
    [InlineData("20", "020", 44, "020 is not a number; write it like 20 or 0.5")]
    [InlineData("20", "NaN", 44, "NaN is not a value; write a number, or leave the field out")]
    [InlineData("20", "True", 44, "write true instead of True")]
    [InlineData("\"http\"", "\"a\\d\"", 30, "\\d is not an escape; write \\\\ for a backslash")]
    [InlineData("\"http\"", "\"a\tb\"", 30, "this string contains a tab; write \\t")]
    [InlineData("\"2s\" }", "\"2s }", 60, "this string has no closing \" on its line")]
    [InlineData("20", "/* 20", 44, "this comment does not end; write */ after it")]
    [InlineData("20", "\u00A020", 44, "this character is U+00A0, not a space; replace it with a space")]
    [InlineData("}\n", "]\n", 65, "} is needed here, not ]")]
    public void A_slip_is_told_with_its_column_and_what_to_write(
        string written, string slip, int column, string message) =>
        AssertFault(File.Replace(written, slip), $"is not valid JSON at line 4, column {column}: {message}");

    [Theory]
    [InlineData("```json\n{}\n```", 1, "``` is not part of the job; remove the lines that begin with it")]
    [InlineData("# a job\n{}", 1, "a comment begins with //, not with #")]
    [InlineData("name: x", 1, "it begins with name; JSON begins with {")]
    [InlineData("<html>", 1, "it begins with <html>; JSON begins with {")]
    [InlineData("[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[[1", 65,
        "objects and lists are nested too deeply")]
    [InlineData("{} {}", 4, "the JSON object has ended; remove what follows it")]
    [InlineData("{\"name\": \"a\"", 13, "the file ends here, but } is missing; is it cut off?")]
    [InlineData("{\"name\": [1,", 13, "the file ends here, but ] is missing; is it cut off?")]
    [InlineData("{\"name\": ", 10, "the file ends here, but a value is missing; is it cut off?")]
    [InlineData("{\"name\": \"a", 10, "this string has no closing \" on its line; is the file cut off?")]
    public void A_file_with_more_or_less_than_one_object_is_told(string json, int column, string message) =>
        AssertFault(json, $"is not valid JSON at line 1, column {column}: {message}");

    [Theory]
    [InlineData("")]
    [InlineData("\uFEFF")]
    [InlineData(" \r\n")]
    [InlineData("// nothing yet\n/* at all */")]
    public void A_file_without_content_is_empty(string json) =>
        AssertFault(json, "is empty; write one JSON object");

    [Fact]
    public void Text_in_a_national_encoding_is_told_with_its_place_and_what_to_do() =>
        AssertFault(
            Encoding.Latin1.GetBytes("{\n  \"name\": \"Prüfung\" }"),
            "is not UTF-8 at line 2, column 14; save it as UTF-8");

    [Fact]
    public void Utf16_without_a_mark_is_told()
    {
        const string Message = "is UTF-16 without a byte-order mark; save it as UTF-8";

        AssertFault(Encoding.Unicode.GetBytes(File), Message);
        AssertFault(Encoding.BigEndianUnicode.GetBytes(File), Message);
    }

    [Fact]
    public void Utf16_with_half_a_character_is_told() =>
        AssertFault(
            [0xFF, 0xFE, (byte)'{', 0, 0, 0xD8, (byte)'}', 0],
            "is not UTF-16 at line 1, column 3; save it as UTF-8");

    private static void AssertFault(string json, string message) =>
        AssertFault(Encoding.UTF8.GetBytes(json), message);

    private static void AssertFault(byte[] json, string message)
    {
        var faults = new List<JobFault>();

        Assert.Null(JobSpecReader.Read(json, TestJob.Target, faults));
        Assert.Equal([new JobFault("$", message)], faults);
    }
}
