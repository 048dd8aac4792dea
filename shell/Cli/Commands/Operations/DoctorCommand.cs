using System.CommandLine;
using System.Globalization;
using System.Text.Json;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Shell.Cli.Client;
using Hyperscale.Det.Shell.Cli.Options;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Security;
using Hyperscale.Det.Shell.Node.Json;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Workloads.LoadTools;
using Hyperscale.Det.Shell.Workloads.Resources;

namespace Hyperscale.Det.Shell.Cli.Commands.Operations;

internal static class DoctorCommand
{
    public static Command Create(CliContext context)
    {
        var json = SharedOptions.Json("Print the findings as JSON");
        var config = new Option<string?>("--config")
        {
            HelpName = "FILE",
            Description = "Also check what this node's configuration file names: its disk, its addresses and "
                + "their security, its peers, and its settings [default: only the environment]",
        };
        var gates = OptionParsers.Urls(
            "--gate", "Compare the clock with that of this gate. Repeat the option to name more gates");
        var command = new DescribedCommand("doctor", "Check this host, and say what to change", """
            Checks the disk, the clock, open files and ports, and says what to do where something is wrong.
            With --config it also tries the connections to the node's peers. The node may run meanwhile.

            The exit code is 6 if the node cannot use its disk, address or certificate, if a handshake with a
            peer fails, or if a --gate does not tell its time. Other advice leaves it at 0: a peer that is not
            reached may not have started yet.

            A worker limits the CPU, memory and open files of its workloads. How it does so depends on the
            host: cgroup-v2 is best, then cgroup-v1, then proc. This command shows which of them works here,
            why the others do not, and the limits' settings. It also lists the load tools, such as wrk, that
            it finds in PATH. It changes nothing on the host.

            On Windows and macOS, it lists what differs from Linux. HYPERSCALE_PLATFORM=portable makes Linux
            work like them.

            Examples:
              hyperscale doctor
              hyperscale doctor --config gate-1.json --gate http://gate-2.example:8400
              hyperscale doctor --json | jq -r .enforcer
            """)
        {
            json, config, gates,
        };
        command.SetAction((parsed, cancellation) => RunAsync(
            parsed.GetValue(json), parsed.GetValue(config), parsed.GetValue(gates) ?? [],
            GateTrust.Of(parsed.GetValue(SharedOptions.Authority)), context, cancellation));
        return command;
    }

    private static async Task<int> RunAsync(
        bool isJson, string? file, IReadOnlyList<Uri> gates, GateTrust trust, CliContext context,
        CancellationToken cancellation)
    {
        var node = file is null ? null : NodeSettingsReader.Read(file);
        var settings = node?.Settings ?? GivenSettings.OfEnvironment(GivenSettings.OfProcess());
        var findings = Look(settings.Resources) with
        {
            Platform = PlatformDifferences.Name,
            Differences = PlatformDifferences.All(),
            Unprotected = node is null ? null : Exposure.ListFaults(node),
            Checks = await HostChecks.LookAsync(node, gates, trust, cancellation),
        };
        if (isJson)
            context.Out.WriteLine(JsonSerializer.Serialize(findings, ApiJson.Indented.DoctorJson));
        else Draw(findings, context);
        var failures = findings.Checks.Where(check => check.IsFailed)
            .Select(check => $"the {check.Name} check failed: {check.Finding}; {check.Advice}").ToList();
        if (failures.Count > 0) throw new CliException(ExitCode.ThresholdCrossed, failures);
        return (int)ExitCode.Ok;
    }

    private static DoctorJson Look(ResourceConfig guards)
    {
        var enforcers = Enforcers.Probe();
        var machine = MachineReader.Read(Instant.Zero);
        return new DoctorJson(
            enforcers.First(enforcer => enforcer.Fault is null).Name,
            [.. enforcers.Select(enforcer => new EnforcerJson(enforcer.Name, enforcer.Fault))],
            Os.Process.CpuTimes().UsableProcessors,
            machine.MemoryTotalBytes,
            machine.MemoryUsedBytes,
            guards.IsEnabled,
            guards.SampleInterval,
            guards.GracePeriod,
            guards.WarnThreshold,
            guards.ThrottleThreshold,
            guards.KillThreshold,
            [
                .. Enum.GetValues<LoadTool>().Select(tool => new LoadToolJson(
                    ToolRules.Of(tool).Name, ToolAdapter.Find(tool), ToolAdapter.Of(tool).Install)),
            ]);
    }

    private static void Draw(DoctorJson findings, CliContext context)
    {
        var culture = CultureInfo.InvariantCulture;
        foreach (var (name, finding, advice) in findings.Checks)
            context.Out.WriteLine($"{name}: {finding}{(advice is null ? "" : $"\n  -> {advice}")}");
        context.Out.WriteLine($"platform: {findings.Platform}");
        foreach (var difference in findings.Differences) context.Out.WriteLine($"  {difference}");
        context.Out.WriteLine($"enforcer: {findings.Enforcer}");
        foreach (var (name, fault) in findings.Enforcers)
            context.Out.WriteLine(
                $"  {name}: {(fault is null ? "can be used" : $"cannot be used: {fault}")}");
        context.Out.WriteLine($"workloads: {Enforcers.MemoryLimitOf(findings.Enforcer)}");
        var (used, total) = (findings.MemoryUsedBytes / 1048576, findings.MemoryTotalBytes / 1048576);
        context.Out.WriteLine(
            $"machine: {findings.Cores} cores{(total == 0 ? "" : $", {used} of {total} MiB in use")}");
        context.Out.WriteLine(findings.GuardsEnabled
            ? string.Create(
                culture,
                $"guards: check every {findings.SampleInterval}; warn at {findings.WarnThreshold} of a "
                + $"budget, throttle at {findings.ThrottleThreshold}, kill at {findings.KillThreshold} "
                + $"after {findings.GracePeriod}")
            : "guards: switched off by RESOURCE_GUARD_ENABLED");
        if (findings.Unprotected is { } unprotected)
            context.Out.WriteLine(unprotected.Count == 0
                ? "security: other machines reach no unprotected address"
                : "security: other machines reach unprotected addresses");
        foreach (var fault in findings.Unprotected ?? []) context.Out.WriteLine($"  {fault}");
        context.Out.WriteLine("load tools:");
        foreach (var (name, path, install) in findings.LoadTools)
            context.Out.WriteLine($"  {name}: {path ?? $"not installed ({install})"}");
    }
}
