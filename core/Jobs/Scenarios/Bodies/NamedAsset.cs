namespace Hyperscale.Det.Jobs.Scenarios.Bodies;

/// <summary>An asset that a page names.</summary>
/// <param name="Reference">Its URL, as it is written.</param>
/// <param name="IsCode">Whether it is a script or a style. A page can do without an image.</param>
public readonly record struct NamedAsset(string Reference, bool IsCode);
