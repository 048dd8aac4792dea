namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A value in a YAML file. Aliases share the node of their anchor.</summary>
/// <param name="Line">Where it begins, from 1.</param>
internal abstract record YamlNode(int Line)
{
    /// <param name="IsPlain">Whether it has no quotes, so that it can be a number, for example.</param>
    public sealed record Scalar(string Text, bool IsPlain, int Line) : YamlNode(Line);

    public sealed record List(IReadOnlyList<YamlNode> Items, int Line) : YamlNode(Line);

    public sealed record Map(IReadOnlyList<YamlField> Fields, int Line) : YamlNode(Line);
}

internal sealed record YamlField(string Name, YamlNode Value, int Line);
