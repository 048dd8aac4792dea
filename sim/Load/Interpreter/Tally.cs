namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>What the report must count for one step.</summary>
internal sealed class Tally
{
    public Count Successes { get; } = new();

    public Count Errors { get; } = new();

    /// <summary>How often the <c>until</c> around it has held.</summary>
    public Count Held { get; } = new();

    public Dictionary<(string Check, bool HasPassed), Count> Checks { get; } = [];

    /// <summary>How many of its requests the interpreter could not judge. Each count may be that much
    /// higher.</summary>
    public long Unjudged { get; set; }

    public Count Of(string check, bool hasPassed)
    {
        Checks.TryAdd((check, hasPassed), new Count());
        return Checks[(check, hasPassed)];
    }

    internal sealed class Count
    {
        public long Least { get; private set; }

        public long Most { get; private set; }

        /// <param name="counts">Null if it may count or not, as at the end of a warm-up.</param>
        public void Add(bool? counts, int times = 1)
        {
            if (counts == true) Least += times;
            if (counts != false) Most += times;
        }
    }
}
