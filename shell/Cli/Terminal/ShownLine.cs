namespace Hyperscale.Det.Shell.Cli.Terminal;

/// <summary>A line of text, and the words in it that a terminal shows in colour.</summary>
internal sealed record ShownLine(string Text, string Tinted = "")
{
    public string Text { get; } = Figures.Clean(Text);

    /// <summary>How many lines it takes on a screen of that width.</summary>
    public int HeightAt(int width) => Math.Max(1, (Text.Length + width - 1) / width);
}
