using System.Net;
using System.Net.Sockets;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Nodes.Quotas;
using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Load.Generator;
using Hyperscale.Det.Shell.Load.WorkloadPipe;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Linux;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Workloads;

/// <summary>What the operator of a worker lets workloads do.</summary>
/// <remarks>If commands run as another user, the supervisor first becomes that user, and then starts the
/// command. So it can still kill all that the command leaves behind, and the worker can kill both.</remarks>
/// <param name="Targets">Where load may go; null for everywhere.</param>
/// <param name="Commands">The worker's machine asks it before a workload starts.</param>
/// <param name="User">Who runs commands; null for the worker's own user.</param>
public sealed record WorkloadRules(AllowedTargets? Targets, CommandPolicy Commands, ProcessUser? User)
{
    public static readonly WorkloadRules None = new(null, CommandPolicy.Default, null);

    private const string UserField = "$.commands.user";
    private const string UserVariable = "HYPERSCALE_COMMANDS_USER";

    private static readonly TimeSpan LookUpMax = TimeSpan.FromSeconds(10);

    /// <summary>Who runs commands if the node file names nobody. A package knows which user it has made; a
    /// node file does not know how its host was installed.</summary>
    public static string? DefaultUser =>
        Environment.GetEnvironmentVariable(UserVariable) is { Length: > 0 } name ? name : null;

    /// <inheritdoc cref="HttpLoadConfig.Source"/>
    public Func<WorkflowSpec, string?> SourceOf { get; init; } = _ => null;

    /// <inheritdoc cref="HttpLoadConfig.RequestLog"/>
    public RequestLogOrder? RequestLog { get; init; }

    /// <summary>Whether a command gets a directory of its own, also without files.</summary>
    public bool GivesDirectory(WorkflowSpec workflow) =>
        !Commands.SharesEnvironment(workflow) || User is not null;

    /// <exception cref="ConfigException">This worker cannot run commands as the user in its file.</exception>
    public static WorkloadRules Of(NodeSettings settings)
    {
        var user = UserOf(settings.Commands?.User, UserField) ?? UserOf(DefaultUser, UserVariable);
        var commands = new CommandPolicy
        {
            IsAllowed = settings.Commands is not null,
            Programs = settings.Commands?.Allowed,
            HasOtherUser = user is not null && Os.IsNative && !NativeUsers.IsOwnOrRoot(user.Id),
            IsShared = settings.Tls is not null || settings.IsOpen,
            IsEmbedded = settings.IsEmbedded,
        };
        return new WorkloadRules(settings.AllowedTargets, commands, user);
    }

    /// <summary>Says that this host lacks the user in a node's file; null if it does not.</summary>
    public static string? MissingUser(NodeSettings settings) =>
        Os.IsNative && settings.Commands?.User is { } name && NativeUsers.Find(name) is null
            ? NoSuchUser(name, UserField)
            : null;

    /// <summary>Why a workload is not run; null if it is. It may wait for a name server.</summary>
    public string? FaultOf(WorkflowSpec workflow) =>
        workflow.Tool?.Url is { } url ? TargetFault(new Uri(url)) : null;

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
            return Array.Find(found, one => !RequestRules.IsAllowed(Targets, host, one, port)) is { } bad
                ? $"{refusal}, because allowedTargets lacks its address {bad}"
                : null;
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return $"the addresses of {host} could not be checked against allowedTargets: {e.Message}";
        }
    }

    /// <param name="source">Where the operator has named the user.</param>
    private static ProcessUser? UserOf(string? name, string source)
    {
        if (name is null) return null;
        if (!Os.IsNative)
            throw new ConfigException(
                $"{source}: a portable worker cannot run commands as '{name}'; remove the variable "
                + $"{PlatformSetting.Variable}, or name no user");
        if (!Environment.IsPrivilegedProcess && !Capabilities.AreAmbient)
            throw new ConfigException(
                $"{source}: this worker may not run commands as '{name}'; start it as root or with the "
                + $"ambient capabilities {Capabilities.Names}, or name no user");
        return NativeUsers.Find(name) ?? throw new ConfigException(NoSuchUser(name, source));
    }

    private static string NoSuchUser(string name, string source) =>
        $"{source}: this host has no user '{name}'; make one with: useradd --system {name}";
}
