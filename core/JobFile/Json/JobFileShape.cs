using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.JobFile.Json;

/// <summary>What may stand at a place in a job file.</summary>
/// <remarks>The reader itself tells it while it reads <c>EveryField</c>. So a schema for editors
/// allows what the reader allows.</remarks>
public sealed class JobFileShape
{
    private readonly SortedMap<string, JobFileShape> _fields = [];
    private readonly SortedMap<string, int> _required = [];
    private readonly List<string> _known = [];
    private readonly List<string> _choices = [];
    private readonly SortedMap<JobFileTypes, (decimal Min, decimal Max)> _ranges = [];
    private int _opened;

    public JobFileShape() => Step = new JobFileShape(null);

    private JobFileShape(JobFileShape? step) => Step = step ?? this;

    /// <summary>A step of the same job file. It is the same in every list of steps, and can hold such
    /// lists.</summary>
    public JobFileShape Step { get; }

    public JobFileTypes Types { get; private set; }

    /// <summary>The only texts that are allowed; empty for any.</summary>
    public IReadOnlyList<string> Choices => _choices;

    /// <summary>The fields of an object; empty if it allows any name.</summary>
    public IReadOnlyList<string> Known => _known;

    /// <summary>What each item of a list is, or each field of an object that allows any name.</summary>
    public JobFileShape? Each { get; private set; }

    /// <summary>What may stand in a field; null if the object has no such field.</summary>
    public JobFileShape? Field(string name) =>
        _known.Count == 0 ? Each : _fields.GetValueOrDefault(name);

    /// <summary>Whether each object at this place needs the field.</summary>
    public bool IsRequired(string name) => _required.GetValueOrDefault(name) == _opened && _opened > 0;

    /// <summary>Bounds of a number, of a text's length, or of the number of items in a list.</summary>
    public (decimal Min, decimal Max)? RangeOf(JobFileTypes type) =>
        _ranges.TryGetValue(type, out var range) ? range : null;

    internal void Allow(JobFileTypes type) => Types |= type;

    internal void Allow(JobFileTypes type, decimal min, decimal max)
    {
        Types |= type;
        var known = RangeOf(type) ?? (min, max);
        _ranges[type] = (decimal.Min(known.Min, min), decimal.Max(known.Max, max));
    }

    internal void AllowOnly(IReadOnlyList<string> choices) =>
        _choices.AddRange(choices.Except(_choices).ToList());

    /// <summary>The object has these fields.</summary>
    internal void Open(IReadOnlyList<string> known)
    {
        _opened++;
        _known.AddRange(known.Except(_known).ToList());
        foreach (var name in known)
        {
            var hasSteps = name is "steps" or "setup" or "before" or "after";
            _fields.TryAdd(name, new JobFileShape(Step) { Each = hasSteps ? Step : null });
        }
    }

    internal void Require(string name) => _required[name] = _required.GetValueOrDefault(name) + 1;

    internal JobFileShape Item() => Each ??= new JobFileShape(Step);

    internal JobFileShape Inner(string name) => _fields.GetValueOrDefault(name) ?? Item();
}

/// <summary>Kinds of values in a job file.</summary>
[Flags]
public enum JobFileTypes
{
    None = 0,
    Flag = 1,
    Whole = 2,
    Number = 4,

    /// <summary>A text such as <c>1m30s</c>, or a number of seconds.</summary>
    Duration = 8,
    Text = 16,

    /// <summary>A text, a number, or true or false.</summary>
    Scalar = 32,
    List = 64,
    Object = 128,

    /// <summary>Any object or list.</summary>
    Json = 256,
}
