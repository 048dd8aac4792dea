using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Tests.Core.Jobs.JobFile;

/// <summary>A job file reads alike in every way in which people write and save it.</summary>
public sealed class JobSpellingTests
{
    private static readonly Encoding[] Encodings =
        [new UTF8Encoding(false), new UTF8Encoding(true), Encoding.Unicode, Encoding.BigEndianUnicode];

    private static readonly string[] Blanks =
        ["", " ", "\n", "\r\n\t", " // it's \"so\": ${TARGET}, }\r\n", "/* , */"];

    [Fact]
    public void A_job_reads_alike_in_all_its_ordinary_spellings() =>
        Gen.Select(ValidJobs.Any, Gen.Int[0, Encodings.Length - 1], Gen.Int[0, 1000].Array[1, 50])
            .Sample((job, encoding, choices) =>
            {
                var next = 0;
                int Choice(int count) => choices[next++ % choices.Length] % count;
                var file = JsonNode.Parse(BlockWriter.ToJson(job))!.AsObject();
                Respell(file, Choice);
                var saved = Saved(Spaced(file, Choice), Encodings[encoding]);

                AssertReads(job, saved);
                AssertReads(job, JsonText.Plain(saved));
            });

    [Theory]
    [InlineData("$.name", "' checkout '")]
    [InlineData("$.datacenters.count", "'2'")]
    [InlineData("$.bestEffort.enabled", "'True'")]
    [InlineData("$.datacenters.preferred", "['dc-a ']")]
    [InlineData("$.workflows[0].kind", "' HTTP'")]
    [InlineData("$.workflows[0].http.method", "'get '")]
    [InlineData("$.workflows[0].http.url", "' ${TARGET}/items '")]
    [InlineData("$.workflows[0].duration", "'10 S'")]
    [InlineData("$.workflows[1].rate", "'500.0'")]
    [InlineData("$.workflows[1].dependsOn", "[' browse']")]
    [InlineData("$.workflows[2].kind", "'Exec'")]
    [InlineData("$.thresholds", "[' P95ms < 200', 'ErrorRate < 0.01']")]
    public void A_value_with_one_meaning_reads_alike(string path, string value) =>
        Assert.Equal(
            BlockWriter.ToJson(TestJob.ReadValid(TestJob.Valid)),
            BlockWriter.ToJson(TestJob.ReadValid(TestJob.With(path, value))));

    [Fact]
    public void The_case_of_a_method_that_is_not_well_known_is_its_own() =>
        Assert.Equal(
            "Brew",
            TestJob.ReadValid(TestJob.With("$.workflows[0].http.method", "'Brew'"))
                .Workflows[0].Http!.Method);

    [Fact]
    public void Plain_json_has_neither_comments_nor_trailing_commas_and_every_value_in_its_place()
    {
        var plain = JsonText.Plain("""{"a": "//,]", /* b */ "c": [1, 2 , /**/ ], } // d"""u8.ToArray());

        Assert.Equal(
            """{"a": "//,]",         "c": [1, 2        ]  }     """, Encoding.UTF8.GetString(plain.Span));
    }

    [Fact]
    public void What_is_not_json_stays_as_it_is_in_plain_json()
    {
        var saved = "{ // a\n"u8.ToArray();

        Assert.Equal(saved, JsonText.Plain(saved));
    }

    private static void AssertReads(JobSpec job, ReadOnlyMemory<byte> file)
    {
        var faults = new List<JobFault>();
        var read = JobSpecReader.Read(file, null, faults);
        Assert.Empty(faults);
        Assert.Equal(BlockWriter.ToJson(job), BlockWriter.ToJson(read!));
    }

    private static void Respell(JsonObject file, Func<int, int> choice)
    {
        string Cased(JsonNode? text) => choice(3) switch
        {
            0 => (string)text!,
            1 => ((string)text!).ToUpperInvariant(),
            _ => $" {((string)text!).ToLowerInvariant()} ",
        };
        var thresholds = file["thresholds"]!.AsArray();
        for (var i = 0; i < thresholds.Count; i++)
        {
            if (thresholds[i] is JsonObject about) about["condition"] = Cased(about["condition"]);
            else thresholds[i] = Cased(thresholds[i]);
        }

        foreach (var workflow in file["workflows"]!.AsArray().Select(workflow => workflow!.AsObject()))
        {
            workflow["kind"] = Cased(workflow["kind"]);
            workflow["duration"] = Cased(workflow["duration"]);
            if (workflow["http"]?["method"] is { } method && (string)method! is "GET" or "POST")
                workflow["http"]!["method"] = Cased(method);
        }
    }

    // The same tokens with other blanks, comments and trailing commas between them.
    private static string Spaced(JsonObject file, Func<int, int> choice)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(file);
        var reader = new Utf8JsonReader(json);
        var text = new StringBuilder();
        var hasValue = false;
        while (reader.Read())
        {
            var isEnd = reader.TokenType is JsonTokenType.EndObject or JsonTokenType.EndArray;
            if (hasValue && (!isEnd || choice(2) == 0)) text.Append(',');
            text.Append(Blanks[choice(Blanks.Length)]);
            var token = json.AsSpan((int)reader.TokenStartIndex..(int)reader.BytesConsumed);
            text.Append(Encoding.UTF8.GetString(token));
            text.Append(Blanks[choice(Blanks.Length)]);
            hasValue = isEnd || reader.TokenType is not (
                JsonTokenType.StartObject or JsonTokenType.StartArray or JsonTokenType.PropertyName);
        }

        return text.ToString();
    }

    private static byte[] Saved(string text, Encoding encoding) =>
        [.. encoding.GetPreamble(), .. encoding.GetBytes(text)];
}
