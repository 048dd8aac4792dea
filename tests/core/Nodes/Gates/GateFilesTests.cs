using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Tests.Core.Foundations.Files;

namespace Hyperscale.Det.Tests.Core.Nodes.Gates;

/// <summary>Three gates that keep files of jobs.</summary>
public sealed class GateFilesTests
{
    private static readonly byte[] Content = [1, 2, 3];
    private static readonly FileId File = MemoryFiles.IdOf(Content);
    private static readonly NodeId[] Gates = GateTrio.Gates;

    private static readonly JobSpec Job = JobWith(File);

    private readonly GateTrio _gates = new();

    [Fact]
    public void An_upload_is_answered_once_most_gates_have_the_file_on_disk()
    {
        _gates.CutOff = Gates[0];
        var asked = Upload(Gates[0]);
        Assert.DoesNotContain(_gates.Replies, reply => reply.Id == asked);
        _gates.CutOff = null;
        _gates.Pass(Duration.FromSeconds(1));

        Assert.Equal(new ClientResponse.FileHeld(3, IsKept: true), _gates.ReplyTo(asked));
        Assert.All(Gates, gate => Assert.Equal(Content, _gates.FilesOf(gate).Kept[File]));
    }

    [Fact]
    public void An_upload_that_stays_on_one_gate_is_refused_for_now()
    {
        _gates.CutOff = Gates[0];
        var asked = Upload(Gates[0]);
        _gates.Pass(Duration.FromSeconds(12));

        var refusal = Assert.IsType<ClientResponse.Unavailable>(_gates.ReplyTo(asked));
        Assert.Equal("only 1 of 3 gates have the file so far", refusal.Reason);
    }

    [Fact]
    public void A_gate_fetches_the_files_of_a_submission_from_the_others()
    {
        var last = Gates[2];
        _gates.CutOff = last;
        Upload(Gates[0]);
        Assert.Empty(_gates.FilesOf(last).Kept);
        _gates.CutOff = null;
        _gates.Pass(Duration.FromSeconds(20));
        var asked = _gates.Ask(last, new ClientRequest.SubmitJob(Job));
        _gates.Pass(Duration.FromSeconds(2));

        Assert.IsType<ClientResponse.Accepted>(_gates.ReplyTo(asked));
        Assert.Equal(Content, _gates.FilesOf(last).Kept[File]);
    }

    [Fact]
    public void A_submission_whose_file_no_gate_has_is_refused_and_leaves_its_key_free()
    {
        var key = IdempotencyKey.Of("client", 1, 1);
        var refused = _gates.Submit(Gates[0], key, Job);
        _gates.Pass(Duration.FromSeconds(1));

        var fault = Assert.Single(Assert.IsType<ClientResponse.Invalid>(_gates.ReplyTo(refused)).Faults);
        Assert.Equal("$.files", fault.Path);
        Assert.StartsWith("users.csv is on no gate", fault.Message, StringComparison.Ordinal);
        Upload(Gates[1]);
        var accepted = _gates.Submit(Gates[0], key, Job);
        _gates.Pass(Duration.FromSeconds(1));
        Assert.IsType<ClientResponse.Accepted>(_gates.ReplyTo(accepted));
    }

    [Fact]
    public void Asking_for_a_file_says_whether_most_gates_have_it()
    {
        var before = _gates.Ask(Gates[1], new ClientRequest.FindFile(File.Sha256));
        Upload(Gates[0]);
        var after = _gates.Ask(Gates[1], new ClientRequest.FindFile(File.Sha256));

        Assert.Equal(new ClientResponse.FileHeld(0, IsKept: false), _gates.ReplyTo(before));
        Assert.Equal(new ClientResponse.FileHeld(3, IsKept: true), _gates.ReplyTo(after));
    }

    [Fact]
    public void A_client_is_told_that_the_gate_lost_the_beginning_of_its_file()
    {
        var large = File with { Bytes = FileLimits.PieceBytes * 2 };
        var asked = _gates.Ask(
            Gates[0], new ClientRequest.KeepFile(large, FileLimits.PieceBytes, new byte[1]));

        Assert.Contains(
            "lost the beginning", Assert.IsType<ClientResponse.Unavailable>(_gates.ReplyTo(asked)).Reason,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_gate_that_stops_answers_submissions_that_wait_for_files()
    {
        var gate = _gates.PrimaryOf(0);
        _gates.CutOff = gate;
        var asked = _gates.Ask(gate, new ClientRequest.SubmitJob(Job));
        Assert.DoesNotContain(_gates.Replies, reply => reply.Id == asked);
        _gates.Stop(gate);

        Assert.Equal(
            "this gate is stopping",
            Assert.IsType<ClientResponse.Unavailable>(_gates.ReplyTo(asked)).Reason);
    }

    [Fact]
    public void A_file_that_was_on_no_gate_is_looked_for_again_while_others_wait_for_theirs()
    {
        var gate = _gates.PrimaryOf(0);
        _gates.CutOff = gate;
        _gates.Ask(gate, new ClientRequest.SubmitJob(JobWith(MemoryFiles.IdOf([4]))));
        _gates.CutOff = null;
        var early = _gates.Ask(gate, new ClientRequest.SubmitJob(Job));
        Assert.IsType<ClientResponse.Invalid>(_gates.ReplyTo(early));
        _gates.CutOff = gate;
        Upload(_gates.AnotherThan(gate));
        _gates.CutOff = null;
        var asked = _gates.Ask(gate, new ClientRequest.SubmitJob(Job));
        _gates.Pass(Duration.FromSeconds(2));

        Assert.IsType<ClientResponse.Accepted>(_gates.ReplyTo(asked));
    }

    private static JobSpec JobWith(FileId file) => Specs.Job() with
    {
        Workflows =
        [
            Specs.Job().Workflows[0] with { Files = [new JobFileRef("users.csv", file.Sha256, file.Bytes)] },
        ],
    };

    private long Upload(NodeId gate) => _gates.Ask(gate, new ClientRequest.KeepFile(File, 0, Content));
}
