namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Whether the worker's guard wants no further user to start. Any thread may set it.</summary>
internal sealed class RampHold
{
    private volatile bool _isOn;

    public bool IsOn { get => _isOn; set => _isOn = value; }
}
