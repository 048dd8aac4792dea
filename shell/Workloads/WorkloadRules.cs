using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Config;
using Hyperscale.Det.Shell.Generator.Sockets;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;
using Hyperscale.Det.Targets;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>What the operator of a worker lets workloads do.</summary>
/// <param name="Targets">Where load may go; null for everywhere.</param>
/// <param name="Commands">Null runs every command as the worker itself would.</param>
/// <param name="User">Who runs commands; null for the worker's own user.</param>
public sealed record WorkloadRules(AllowedTargets? Targets, CommandRules? Commands, ProcessUser? User)
{
    public static readonly WorkloadRules None = new(null, null, null);

    private static readonly TimeSpan LookUpMax = TimeSpan.FromSeconds(10);

    /// <exception cref="ConfigException">This worker cannot run commands as the user in its file.</exception>
    public static WorkloadRules Of(NodeSettings settings) =>
        new(settings.AllowedTargets, settings.Commands, UserOf(settings.Commands?.User));

    /// <summary>Why a workload is not run; null if it is. It may wait for a name server.</summary>
    public string? FaultOf(WorkflowSpec workflow) =>
        CommandFault(workflow) ?? (workflow.Tool?.Url is { } url ? TargetFault(new Uri(url)) : null);

    /// <summary>A tool makes its own connections. So every address that it could choose must be
    /// allowed.</summary>
    private string? TargetFault(Uri url)
    {
        if (Targets is null) return null;
        var (host, port) = (url.IdnHost, url.Port);
        var refusal = $"target not allowed: this worker sends no load to {host}, port {port}";
        if (!Targets.HasHost(host, port)) return refusal;
        try
        {
            var found = Dns.GetHostAddressesAsync(host).WaitAsync(LookUpMax).GetAwaiter().GetResult();
            return Array.Find(found, one => !TargetAddresses.IsAllowed(Targets, host, one, port)) is { } bad
                ? $"{refusal}, because allowedTargets lacks its address {bad}"
                : null;
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return $"the addresses of {host} could not be checked against allowedTargets: {e.Message}";
        }
    }

    private string? CommandFault(WorkflowSpec workflow)
    {
        var program = workflow.Exec?.Command[0]
            ?? (workflow.Tool is { } tool ? ToolRules.Of(tool.Tool).Name : null);
        if (program is null || Commands?.Allows(program) != false) return null;
        var allowed = Commands.Allowed!;
        return $"this worker does not allow the command {program}; "
            + (allowed.Count == 0 ? "it runs no commands" : $"it allows {string.Join(", ", allowed)}");
    }

    private static ProcessUser? UserOf(string? name)
    {
        if (name is null) return null;
        if (!Os.IsNative)
            throw new ConfigException(
                $"$.commands.user: a portable worker cannot run commands as '{name}'; remove the variable "
                + $"{PlatformSetting.Variable}, or this field");
        if (!Environment.IsPrivilegedProcess)
            throw new ConfigException(
                $"$.commands.user: only a worker that runs as root can run commands as '{name}'; start it as "
                + "root, or remove this field");
        return NativeUsers.Find(name) ?? throw new ConfigException(
            $"$.commands.user: this host has no user '{name}'; make one with: useradd --system {name}");
    }
}
