using CsCheck;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Files;

/// <summary>Two stores that fetch files from each other's side over a network that loses messages.</summary>
public sealed class FileStoreHistoryTests
{
    private static readonly NodeId[] Nodes = [NodeId.Of("gate-1"), NodeId.Of("manager-1")];

    private static readonly byte[][] Contents =
        [[], [1, 2, 3], new byte[FileLimits.PieceBytes], new byte[(5 * FileLimits.PieceBytes) + 7]];

    private static readonly Gen<(int Node, int File, int Move)> Step =
        Gen.Select(Gen.Int[0, 1], Gen.Int[0, Contents.Length - 1], Gen.Int[0, 9]);

    [Fact]
    public void Invariants_hold_after_any_history_and_a_wanted_file_arrives() => Step.Array[1, 80].Sample(
        steps =>
        {
            var pair = new Pair();
            foreach (var (node, file, move) in steps) pair.Move(node, file, move);
            pair.Heal();
        },
        iter: 20);

    private sealed class Pair
    {
        private readonly FileStore[] _stores =
        [
            new(new FileConfig(2_000_000), [], () => []),
            new(new FileConfig(1_000_000), [Nodes[0]], () => []),
        ];

        private readonly MemoryFiles[] _disks = [new(), new()];
        private readonly List<(int Node, FileInput Input)> _open = [];
        private Instant _now = Instant.Zero;

        public void Move(int node, int file, int move)
        {
            var id = MemoryFiles.IdOf(Contents[file]);
            if (move == 0) Take(1, new FileInput.Wanted(id));
            else if (move == 1) Bring(id, Contents[file]);
            else if (move == 2) _now += FileConfig.SilenceMax;
            else if (move == 3) _now += FileConfig.GiveUpAfter * 3;
            // Only messages are lost.
            else if (move == 4 && _open.Count > 0 && _open[^1].Input is FileInput.Received)
                _open.RemoveAt(_open.Count - 1);
            else if (move == 5) Take(node, new FileInput.Tick());
            else if (_open.Count > 0)
            {
                var (to, input) = _open[0];
                _open.RemoveAt(0);
                Take(to, input);
            }
        }

        /// <summary>Nothing is lost any more: the second node gets each file of the first.</summary>
        public void Heal()
        {
            foreach (var content in Contents)
            {
                var id = MemoryFiles.IdOf(content);
                _now += FileConfig.GiveUpAfter * 3;
                Settle();
                Bring(id, content);
                Settle();
                Take(1, new FileInput.Wanted(id));
                Settle();
                Assert.True(_stores[1].Has(id, _now));
                Assert.Equal(content, _disks[1].Kept[id]);
            }
        }

        private void Settle()
        {
            for (var i = 0; i < 3; i++)
            {
                while (_open.Count > 0) Move(0, 0, 9);
                _now += FileConfig.SilenceMax;
                Take(0, new FileInput.Tick());
                Take(1, new FileInput.Tick());
            }
        }

        private void Bring(FileId file, byte[] content)
        {
            for (var at = _stores[0].BytesOf(file); at < file.Bytes || at == 0; at += FileLimits.PieceBytes)
                Take(0, new FileInput.Brought(
                    file, at, content.Skip((int)at).Take(FileLimits.PieceBytes).ToArray()));
        }

        private void Take(int node, FileInput input)
        {
            var outbox = new Outbox<FileEffect>();
            _stores[node].Step(input, _now, outbox);
            _stores[node].CheckInvariants();
            foreach (var effect in outbox.Effects)
            {
                if (effect is FileEffect.Send send)
                    _open.Add((1 - node, new FileInput.Received(Nodes[node], send.Message)));
                else if (effect is not FileEffect.Settle && _disks[node].Execute(effect) is { } told)
                    _open.Add((node, told));
            }
        }
    }
}
