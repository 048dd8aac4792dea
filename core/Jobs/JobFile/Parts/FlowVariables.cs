using System.Text;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>The variables that hold the values of calls. Equal values share one.</summary>
internal sealed class FlowVariables(ValueNames names, Composition composition)
{
    private readonly SortedMap<string, string> _nameOfValue = [];
    private readonly List<NodeField> _added = [];

    public IReadOnlyList<NodeField> Added => _added;

    /// <returns>The variable's name: that in the call, with a number.</returns>
    public string Add(string given, JobNode value)
    {
        // Each call draws its own random value.
        var source = value is JobNode.Map ? $"{value.Place}" : Encoding.UTF8.GetString(value.ToJson());
        var key = $"{given} {source}";
        if (_nameOfValue.TryGetValue(key, out var known)) return known;
        if (_added.Count == JobLimits.VariablesMax)
        {
            composition.Fail(
                value,
                $"needs one variable too many; a job has at most {JobLimits.VariablesMax}, with the "
                    + "different values of its calls. Use forEach or a data file");
            return given;
        }

        var number = 1;
        while (names.IsDeclared($"{given}-{number}")) number++;
        var name = $"{given}-{number}";
        names.Declare(name, value);
        _added.Add(new NodeField(name, value.IsNull ? new JobNode.Text("", value.Place) : value));
        return _nameOfValue[key] = name;
    }
}
