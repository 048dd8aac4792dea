using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile.Json;

/// <summary>A job file that cannot be parsed is refused with the place and the cause.</summary>
public sealed class JsonTextTests
{
    private const string File = """{ "name": "x" }""";

    [Fact]
    public void A_syntax_error_has_the_parsers_message_and_a_place_that_counts_from_1() =>
        AssertFault(
            "{\n  rate: 20 }",
            "is not valid JSON at line 2, byte 3: 'r' is an invalid start of a property name. "
            + "Expected a '\"'.");

    [Fact]
    public void A_syntax_error_does_not_quote_the_rest_of_the_file() =>
        AssertFault(
            """{ "rate": none, "password": "hunter2" }""",
            "is not valid JSON at line 1, byte 12: This is an invalid JSON literal. "
            + "Expected the literal 'null'.");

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
