namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>Numbers queues of letters. Equal queues have the same number.</summary>
internal sealed class LetterQueues
{
    public const int Empty = 0;

    private readonly List<(int First, int Others)> _queues = [(-1, Empty)];
    private readonly Dictionary<(int Queue, int Letter), int> _longer = [];

    public int First(int queue) => _queues[queue].First;

    public int WithoutFirst(int queue) => _queues[queue].Others;

    public int Append(int queue, int letter)
    {
        if (_longer.TryGetValue((queue, letter), out var longer)) return longer;
        _queues.Add(queue == Empty ? (letter, Empty) : (First(queue), Append(WithoutFirst(queue), letter)));
        return _longer[(queue, letter)] = _queues.Count - 1;
    }
}
