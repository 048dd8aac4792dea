using System.Collections;
using System.Globalization;
using System.Security.Cryptography;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Workloads.LoadTools;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>What a workload's process is started with.</summary>
internal static class WorkloadConfigs
{
    // The runtime's settings for our processes. None of the user's reach them, as load would be measured with
    // another collector, compiler or thread pool on each machine. A command of the user's gets the user's.
    private static readonly string[] RuntimeSettings =
    [
        "DOTNET_gcServer=0", "DOTNET_gcConcurrent=0", "DOTNET_TieredPGO=0", "DOTNET_EnableDiagnostics=0",
        // A portable socket only notes the time, which needs no second thread.
        "DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS=1",
    ];

    private static readonly string[] RuntimePrefixes = ["DOTNET_", "COMPlus_", "CORECLR_"];

    // Without these, some machines find no runtime, and Wine cannot run it.
    private static readonly string[] RuntimePlaces =
        ["DOTNET_ROOT", "DOTNET_ROLL_FORWARD", "DOTNET_EnableWriteXorExecute"];

    // Windows opens no socket without the last one.
    private static readonly string[] KeptNames = ["PATH", "HOME", "LANG", "TZ", "SystemRoot"];

    // What our own processes need beside those, to find libraries, authorities and host names.
    private static readonly string[] OwnPrefixes =
    [
        .. RuntimePlaces, PlatformSetting.Variable, "TMPDIR", "LD_LIBRARY_PATH", "SSL_", "OPENSSL_",
        "RES_OPTIONS", "LOCALDOMAIN", "HOSTALIASES",
    ];

    private static readonly string[] UserNames = ["HOME", "USER", "LOGNAME"];

    /// <summary>The hidden command and its first order.</summary>
    /// <param name="directory">Made for this attempt, with the workflow's files; null if it needs
    /// none.</param>
    public static (string Mode, byte[] Order) For(
        AttemptKey attempt, WorkflowSpec workflow, string? directory, WorkloadRules rules)
    {
        IReadOnlyList<string> environment =
        [
            .. Kept(rules, workflow, directory),
            .. CommandVariables(attempt, workflow),
            .. workflow.Files.Count > 0 ? [$"HYPERSCALE_FILES={directory}"] : (string[])[],
        ];
        switch (workflow.Kind)
        {
            case WorkflowKind.Http:
                Invariant.Holds(workflow.Http is not null);
                var http = HttpConfigOf(
                    workflow, attempt.Workflow, attempt.Slot.Slot, attempt.Slot.Epoch, attempt.Attempt);
                http = http with
                {
                    FilesDirectory = directory,
                    AllowedTargets = rules.Targets?.Written,
                    Source = rules.SourceOf(workflow),
                    RequestLog = rules.RequestLog,
                };
                return (
                    WorkloadProgram.LoadHttp,
                    WorkloadControl.Encode(http, WorkloadJson.Default.HttpLoadConfig));
            case WorkflowKind.Exec:
                Invariant.Holds(workflow.Exec is not null);
                return Supervised(new CommandConfig(workflow.Exec!.Command, environment)
                {
                    Directory = directory,
                    User = rules.User,
                    Results = workflow.Exec.Results is { } file
                        ? new ResultsConfig(null, file, workflow.Duration.Nanoseconds)
                        : null,
                });
            case WorkflowKind.Tool:
                var run = ToolConfig.Of(workflow);
                var tool = ToolAdapter.Of(run.Spec.Tool);
                return Supervised(new CommandConfig(
                    [ToolRules.Of(run.Spec.Tool).Name, .. tool.Arguments(run)],
                    [.. WithToolSettings(WithValues(environment, workflow), tool, run)])
                {
                    Directory = directory,
                    User = rules.User,
                    Secrets = ScriptValue.SecretsIn(workflow),
                    Results = new ResultsConfig(run, null, workflow.Duration.Nanoseconds),
                });
            default:
                throw new System.Diagnostics.UnreachableException($"unhandled {workflow.Kind}");
        }
    }

    private static (string Mode, byte[] Order) Supervised(CommandConfig command) =>
        (WorkloadProgram.Supervise, WorkloadControl.Encode(command, WorkloadJson.Default.CommandConfig));

    /// <summary>The environment of our own processes.</summary>
    /// <param name="isClean">Whether to leave out the operator's variables. A command of the same user can
    /// read those of any such process.</param>
    public static IReadOnlyList<string> OwnEnvironment(bool isClean = false)
    {
        var inherited = Inherited().Where(variable => !IsRuntimeSetting(variable));
        if (isClean)
            inherited = inherited.Where(variable => IsKept(variable) || StartsWithAny(variable, OwnPrefixes));
        return [.. inherited, .. RuntimeSettings];
    }

    /// <inheritdoc cref="HttpLoadConfig.Of"/>
    public static HttpLoadConfig HttpConfigOf(
        WorkflowSpec workflow, int index, int datacenter, int epoch = 1, int attempt = 1) =>
            HttpLoadConfig.Of(
            workflow, index, datacenter, epoch, attempt,
            BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))));

    /// <summary>What a command has of the worker's environment.</summary>
    private static IEnumerable<string> Kept(WorkloadRules rules, WorkflowSpec workflow, string? directory)
    {
        var kept = rules.Commands.SharesEnvironment(workflow)
            ? Inherited().Where(variable => !IsOurs(variable))
            : Inherited().Where(IsKept);
        if (rules.User is { } user)
            kept = kept.Where(variable => !UserNames.Contains(NameOf(variable))).Append($"HOME={user.Home}");
        return rules.GivesDirectory(workflow)
            ? kept.Where(variable => NameOf(variable) != "TMPDIR").Append($"TMPDIR={directory}")
            : kept;
    }

    private static IEnumerable<string> WithValues(IEnumerable<string> environment, WorkflowSpec workflow)
    {
        // On Windows, the case of a name does not count.
        Func<string, string> keyOf = OperatingSystem.IsWindows() ? name => name.ToUpperInvariant() : n => n;
        return ScriptValue.In(workflow).Where(one => !ScriptValue.IsSetting(keyOf(one.Name)))
            .Select(one => $"{one.Name}={one.Value}").Concat(environment)
            .DistinctBy(variable => keyOf(NameOf(variable)));
    }

    // Programs differ in which of two equal names they take, so each name comes once.
    private static IEnumerable<string> WithToolSettings(
        IEnumerable<string> environment, ToolAdapter tool, ToolConfig run)
    {
        var ours = tool.Environment(run).ToList();
        var replaced = ours.Select(NameOf).Concat(tool.Unset).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return environment.Where(variable => !replaced.Contains(NameOf(variable))).Concat(ours);
    }

    private static string NameOf(string variable) => variable.Split('=')[0];

    /// <summary>What tells a user's command about its job.</summary>
    public static IReadOnlyList<string> CommandVariables(AttemptKey attempt, WorkflowSpec workflow) =>
    [
        $"HYPERSCALE_JOB={attempt.Slot.Job}",
        $"HYPERSCALE_SLOT={Number(workflow.LoadPart?.Index ?? attempt.Slot.Slot)}",
        $"HYPERSCALE_DATACENTERS={Number(workflow.Datacenters)}",
        $"HYPERSCALE_EPOCH={Number(attempt.Slot.Epoch)}",
        $"HYPERSCALE_WORKFLOW={workflow.Name}",
        $"HYPERSCALE_WORKFLOW_INDEX={Number(attempt.Workflow)}",
        $"HYPERSCALE_ATTEMPT={Number(attempt.Attempt)}",
        $"HYPERSCALE_CORES={Number(workflow.Cores)}",
        $"HYPERSCALE_DURATION_MS={Number(workflow.Duration.Milliseconds)}",
        .. workflow.Tool?.Url is { } url ? [$"HYPERSCALE_URL={url}"] : (string[])[],
    ];

    private static IEnumerable<string> Inherited()
    {
        // Only the worker speaks to systemd for its service.
        foreach (DictionaryEntry variable in Environment.GetEnvironmentVariables())
            if (variable.Key is not "NOTIFY_SOCKET") yield return $"{variable.Key}={variable.Value}";
    }

    private static bool IsKept(string variable) => KeptNames.Contains(
        NameOf(variable),
        OperatingSystem.IsWindows() ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal);

    private static bool IsOurs(string variable) =>
        variable.StartsWith("HYPERSCALE_", StringComparison.Ordinal);

    private static bool IsRuntimeSetting(string variable) =>
        StartsWithAny(variable, RuntimePrefixes) && !StartsWithAny(variable, RuntimePlaces);

    private static bool StartsWithAny(string variable, string[] prefixes) =>
        prefixes.Any(prefix => variable.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private static string Number(long value) => value.ToString(CultureInfo.InvariantCulture);
}
