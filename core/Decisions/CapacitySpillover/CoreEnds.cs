namespace Hyperscale.Det.Decisions.CapacitySpillover;

/// <summary>When work ends and how many cores it frees; earliest first.</summary>
/// <remarks>A binary heap. The order of equal times is undefined and does not matter for sums.</remarks>
internal sealed class CoreEnds(int capacity)
{
    private readonly (long At, int Cores)[] _ends = new (long, int)[capacity];

    public int Count { get; private set; }

    public void Add(long at, int cores)
    {
        var place = Count++;
        while (place > 0 && _ends[(place - 1) / 2].At > at)
        {
            _ends[place] = _ends[(place - 1) / 2];
            place = (place - 1) / 2;
        }

        _ends[place] = (at, cores);
    }

    public (long At, int Cores) Take()
    {
        var first = _ends[0];
        var moved = _ends[--Count];
        var place = 0;
        while (true)
        {
            var child = (2 * place) + 1;
            if (child >= Count) break;
            if (child + 1 < Count && _ends[child + 1].At < _ends[child].At) child++;
            if (_ends[child].At >= moved.At) break;
            _ends[place] = _ends[child];
            place = child;
        }

        _ends[place] = moved;
        return first;
    }
}
