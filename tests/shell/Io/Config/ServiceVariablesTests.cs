using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Shell.Io.Config;

namespace Hyperscale.Det.Tests.Shell.Io.Config;

/// <summary>A cluster platform's variables beside settings whose names begin alike.</summary>
public sealed class ServiceVariablesTests
{
    private static readonly GivenSetting Setting = new("SLO_MAX_WINDOWS", "5");

    [Theory]
    [InlineData("SLO", "10.0.0.1", "10.0.0.1")]
    [InlineData("CAPACITY_API", "fd00::1", "[fd00::1]")]
    [InlineData("RESOURCE_GUARD_PORT", "10.0.0.1", "10.0.0.1")]
    public void Variables_of_a_service_are_no_settings(string service, string host, string urlHost)
    {
        GivenSetting[] variables =
        [
            new($"{service}_SERVICE_HOST", host),
            new($"{service}_SERVICE_PORT", "80"),
            new($"{service}_SERVICE_PORT_HTTP", "80"),
            new($"{service}_SERVICE_PORT_WEB_2", "81"),
            new($"{service}_PORT", $"tcp://{urlHost}:80"),
            new($"{service}_PORT_80_TCP", $"tcp://{urlHost}:80"),
            new($"{service}_PORT_80_TCP_PROTO", "tcp"),
            new($"{service}_PORT_80_TCP_PORT", "80"),
            new($"{service}_PORT_80_TCP_ADDR", host),
            new($"{service}_PORT_53_UDP", $"udp://{urlHost}:53"),
            new($"{service}_PORT_53_UDP_ADDR", host),
        ];

        Assert.Equal([Setting], GivenSettings.Among([.. variables, Setting]));
        // Either of the two that mark a service is enough.
        Assert.Equal([Setting], GivenSettings.Among([.. variables[1..], Setting]));
        Assert.Equal([Setting], GivenSettings.Among([.. variables[..4], Setting]));
    }

    [Theory]
    [InlineData("SLO_PORT", "80")]
    [InlineData("SLO_SERVICE_PORT", "80")]
    [InlineData("SLO_SERVICE_HOST", "yes")]
    [InlineData("SLO_ENABLD", "true")]
    public void What_no_service_made_is_refused_by_its_name(string name, string value)
    {
        var given = GivenSettings.Among([new(name, value)]);

        var refusal = Assert.Throws<ConfigException>(() => GivenSettings.OfEnvironment(given));
        Assert.Contains($"environment: {name}: is unknown", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_mistyped_setting_is_refused_beside_a_service_of_the_same_prefix()
    {
        var given = GivenSettings.Among(
            [new("SLO_SERVICE_HOST", "10.0.0.1"), new("SLO_PORTS", "1"), new("SLO_SERVICE_PROT", "2")]);

        Assert.Equal(["SLO_PORTS", "SLO_SERVICE_PROT"], given.Select(setting => setting.Name));
    }
}
