namespace Hyperscale.Det.Sim.Search.Small;

/// <summary>A run of a small world as steps of its TLA+ module. <c>tests/tla/trace.mjs</c> checks
/// them.</summary>
internal sealed class SpecTrace
{
    private readonly List<string> _lines = [];
    private bool _isOpen;

    /// <summary>Whether anybody reads it.</summary>
    public bool IsKept { get; init; }

    public IReadOnlyList<string> Lines => _lines;

    /// <param name="constants">Each as NAME=VALUE, without blanks.</param>
    public void Begin(string module, params string[] constants)
    {
        _isOpen = IsKept;
        if (_isOpen) _lines.Add($"module {module}: {string.Join(' ', constants)}");
    }

    /// <summary>The module's trace specification says what the values mean.</summary>
    public void Step(string action, int a = 0, int b = 0, int c = 0, string x = "", string y = "")
    {
        if (_isOpen) _lines.Add($"<<\"{action}\", {a}, {b}, {c}, \"{x}\", \"{y}\">>");
    }

    /// <summary>The world does something that the module leaves out.</summary>
    public void End() => _isOpen = false;

    /// <summary>The numbers from 1, as a set.</summary>
    public static string Numbers(int count) => $"{{{string.Join(',', Enumerable.Range(1, count))}}}";
}
