using System.Net;
using System.Text.RegularExpressions;
using Hyperscale.Det.Kernel.Settings;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>The variables that Kubernetes gives each container for each service of its namespace. A service
/// called <c>slo</c> makes <c>SLO_SERVICE_HOST</c>, <c>SLO_PORT</c> and more; none of them is a
/// setting.</summary>
/// <remarks>A service is known by a value that only such a variable has: an address in its
/// <c>_SERVICE_HOST</c>, or a URL such as <c>tcp://10.0.0.1:80</c> in its <c>_PORT</c>.</remarks>
internal sealed partial class ServiceVariables(IEnumerable<GivenSetting> variables)
{
    private const string Host = "_SERVICE_HOST";
    private const string Port = "_PORT";

    private readonly HashSet<string> _services =
        [.. variables.Select(ServiceOf).OfType<string>()];

    public bool Contains(GivenSetting variable) => _services.Any(
        service => variable.Name.StartsWith(service, StringComparison.Ordinal)
            && Rest().IsMatch(variable.Name.AsSpan(service.Length)));

    /// <summary>The service that a variable gives away; null for any other variable.</summary>
    private static string? ServiceOf(GivenSetting variable)
    {
        var (name, value) = variable;
        if (name.EndsWith(Host, StringComparison.Ordinal) && IPAddress.TryParse(value, out _))
            return name[..^Host.Length];
        return name.EndsWith(Port, StringComparison.Ordinal) && Url().IsMatch(value)
            ? name[..^Port.Length]
            : null;
    }

    /// <summary>What follows the service's name.</summary>
    [GeneratedRegex(
        @"\A(_SERVICE_HOST|_SERVICE_PORT(_[A-Z0-9_]+)?|_PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)\z")]
    private static partial Regex Rest();

    [GeneratedRegex(@"\A(tcp|udp|sctp)://.+:\d+\z")]
    private static partial Regex Url();
}
