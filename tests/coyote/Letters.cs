using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Search.Coyote.Scheduling;

namespace Hyperscale.Det.Tests.Exploration;

/// <summary>A program whose sources each write the letters of one word.</summary>
internal sealed record Letters(params string[] Words) : TestProgram("letters")
{
    /// <summary>What the finished schedules have written.</summary>
    public SortedSet<string> Ends { get; } = new(StringComparer.Ordinal);

    public Func<string, string> StateOf { get; init; } = made => made;

    public Func<string, char, bool> MayFollow { get; init; } = (_, _) => true;

    public Action<Stage>? OnEvent { get; init; }

    public override ActorWorld Create(Stage stage) => new Writers(this, stage);

    private sealed class Writers : ActorWorld
    {
        private readonly Letters _program;
        private string _made = "";

        public Writers(Letters program, Stage stage)
        {
            _program = program;
            foreach (var word in program.Words)
            {
                var left = new Queue<char>(word);
                Add<ClientActor>(word, () => left.Count > 0 && program.MayFollow(_made, left.Peek()), () =>
                {
                    _made += left.Dequeue();
                    program.OnEvent?.Invoke(stage);
                });
            }
        }

        public override Instant Now => Instant.Zero;

        public override void AfterTurn()
        {
        }

        public override void Finish() => _program.Ends.Add(_made);

        public override void AddTo(ref Fingerprint fingerprint) => fingerprint.Add(_program.StateOf(_made));
    }
}
