using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Seals;
using Hyperscale.Det.Kernel.Wire;
using Hyperscale.Det.Protocol.JobCodec;
using Hyperscale.Det.Tests.Core.Jobs.JobFile;

namespace Hyperscale.Det.Tests.Core.Jobs;

public sealed class JobSealsTests
{
    private static readonly SealKey Key = SealKey.Derive("entropy"u8, "one job"u8);
    private static readonly SealKey OtherKey = SealKey.Derive("entropy"u8, "another job"u8);
    private static readonly JobSpec Job = VariableTests.WithSecret("hunter2");

    [Fact]
    public void A_sealed_job_lacks_its_secret_and_opens_to_the_same_bytes()
    {
        var sealedJob = JobSeals.Seal(Job, Key);

        Assert.Contains("hunter2", Encode(Job), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", Encode(sealedJob), StringComparison.Ordinal);
        Assert.Equal(Key.ToFile(), sealedJob.KeyFile);
        Assert.Equal(Encode(Job), Encode(JobSeals.Open(sealedJob, Key)));
    }

    [Fact]
    public void With_another_key_a_workflow_lacks_its_values()
    {
        var workflow = JobSeals.Seal(Job, Key).Workflows[0];

        Assert.True(JobSeals.LacksValues(JobSeals.Open(workflow, OtherKey)));
        Assert.False(JobSeals.LacksValues(JobSeals.Open(workflow, Key)));
    }

    [Fact]
    public void The_values_of_before_are_sealed_and_opened_for_a_workflow()
    {
        GivenValue[] values = [new("token", "a-session-token")];

        var output = JobSeals.SealOutput(GivenValue.Encode(values), Key);
        var given = GivenValue.Decode(output.Span);

        Assert.Equal(-1, output.Span.IndexOf("a-session-token"u8));
        Assert.NotNull(given);
        Assert.Equal(values, JobSeals.Open(Job.Workflows[0] with { Given = given }, Key).Given);
    }

    [Fact]
    public void Any_bytes_open_with_their_key_and_never_after_a_change() =>
        Gen.Select(Gen.Byte.Array[0, 200], Gen.Int[0, 10_000]).Sample(
            (text, place) =>
            {
                var box = Convert.FromBase64String(Key.Seal(text));
                Assert.Equal(text, Key.Open(Convert.ToBase64String(box)));

                box[place % box.Length] ^= 1;
                Assert.Null(Key.Open(Convert.ToBase64String(box)));
            },
            iter: 100);

    [Fact]
    public void A_damaged_key_file_gives_no_key()
    {
        var content = Key.ToContent();
        Assert.Equal(Key.ToFile(), SealKey.FromContent(Key.ToFile(), content)?.ToFile());

        content[^1] ^= 1;
        Assert.Null(SealKey.FromContent(Key.ToFile(), content));
    }

    private static string Encode(JobSpec job)
    {
        var writer = new FieldWriter();
        JobFields.Write(writer, job);
        return Encoding.Latin1.GetString(writer.Written);
    }
}
