using Hyperscale.Det.Jobs.JobFile.Json;

namespace Hyperscale.Det.Shell.Cli.Library;

/// <summary>The words of messages for somebody who writes C#.</summary>
internal sealed class LibraryWords : ClientWords
{
    public static LibraryWords Instance { get; } = new();

    public override string Target => "the option Target";

    public override string GiveTarget => "set the option Target";

    public override string ReplaceBuiltIn =>
        "only the command hyperscale has the built-in test server, so set the option Target to a URL";

    public override string Variables => "the option Variables";

    public override string Authority => "CaFile";

    public override string WhereFilesAre =>
        "tests run in their output folder, so give the file CopyToOutputDirectory in the project";

    public override string Details => "the report";

    public override string GiveVariable(string name) => $"use Variables[\"{name}\"]";

    public override string TellEmpty(string name) => $"Variables[\"{name}\"] is empty";

    public override string GiveKey(string key) => $"use the IdempotencyKey '{key}'";

    public override string GetReport(string job) => "write a report with WriteReportAsync";
}
