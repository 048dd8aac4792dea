namespace Hyperscale.Det.Shell.JobFiles;

/// <summary>The reference page of the job file, which comes with the program.</summary>
internal sealed class JobFilePage
{
    private const string Resource = "job-file.md";

    private readonly Dictionary<(string Heading, string Field), string> _meanings = [];

    public JobFilePage()
    {
        using var stream = typeof(JobFilePage).Assembly.GetManifestResourceStream(Resource)!;
        using var reader = new StreamReader(stream);
        var heading = "";
        while (reader.ReadLine() is { } line)
        {
            if (line.StartsWith('#')) heading = line.TrimStart('#', ' ');
            var cells = line.Split('|', StringSplitOptions.TrimEntries);
            if (!line.StartsWith("| `", StringComparison.Ordinal) || cells.Length < 6) continue;
            var absent = cells[3] is "none" or "required" ? "" : $". Default: {cells[3]}";
            foreach (var field in cells[1].Split(", "))
                _meanings.Add((heading, field.Trim('`')), $"{cells[2]}{absent}".Replace("`", "", default));
        }
    }

    /// <summary>What the page says of a field; null if its table has no such row.</summary>
    /// <param name="place">The field whose object has it; empty for the job.</param>
    public string? MeaningOf(string place, string field) =>
        _meanings.GetValueOrDefault((place == "" ? "Job" : place, field))
        ?? (place == "steps" ? MeaningOf("http", field) : null);
}
