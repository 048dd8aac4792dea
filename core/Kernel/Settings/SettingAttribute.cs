namespace Hyperscale.Det.Kernel.Settings;

/// <summary>The record has members with a <see cref="SettingAttribute"/>. The compiler lists them in its
/// field <c>Declared</c>.</summary>
[AttributeUsage(AttributeTargets.Class)]
public sealed class SettingsAttribute : Attribute;

/// <summary>Declares a setting of operators: a flag, an enum, a number or a duration. Its reader, its row in
/// the manual and its values in seeds follow from this.</summary>
/// <param name="about">For the manual.</param>
[AttributeUsage(AttributeTargets.Property | AttributeTargets.Parameter)]
public sealed class SettingAttribute(string name, string about) : Attribute
{
    public string Name => name;

    public string About => about;

    /// <summary>A number, a duration such as "30s", or the name of another member. A default beyond its
    /// bounds gives way.</summary>
    public object? Min { get; set; }

    /// <inheritdoc cref="Min"/>
    public object? Max { get; set; }
}
