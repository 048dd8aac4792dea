namespace Hyperscale.Det.Jobs.JobFile.Json;

/// <summary>The words of messages that depend on the client. These are for the command line.</summary>
public class ClientWords
{
    public static ClientWords CommandLine { get; } = new();

    public virtual string Target => "--target";

    public virtual string GiveTarget =>
        "add one (--target URL). To run it against the built-in test server, add --target builtin, or write "
        + "'target: builtin' in the job";

    public virtual string ReplaceBuiltIn =>
        "a running cluster has no built-in test server, so add --target URL. 'hyperscale target' starts such "
        + "a server";

    public virtual string Variables => "--var";

    public virtual string Authority => "--ca FILE";

    public virtual string WhereFilesAre => "files are looked for beside the file that names them";

    /// <summary>Where the rest of a brief result is.</summary>
    public virtual string Details => "--verbose or the report";

    public virtual string GiveVariable(string name) => $"use --var {name}=VALUE";

    public virtual string TellEmpty(string name) => $"--var {name}= is empty; is the shell's variable set?";

    public virtual string GiveKey(string key) => $"add --idempotency-key '{key}'";

    public virtual string GetReport(string job) =>
        $"add --verbose, or write a report with 'hyperscale report {job}'";
}
