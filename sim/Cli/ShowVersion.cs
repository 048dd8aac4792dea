using System.CommandLine;
using System.CommandLine.Invocation;
using System.Reflection;
using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Cli;

/// <summary><c>hyperscale-sim --version</c>: a seed gives the same run only at the same commit.</summary>
internal sealed class ShowVersion : SynchronousCommandLineAction
{
    public override int Invoke(ParseResult parseResult)
    {
        var release = typeof(ShowVersion).Assembly
            .GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
        parseResult.InvocationConfiguration.Output.WriteLine($"""
            {release}
            commit:      {(release.Split('+') is [_, var commit] ? commit : "unknown")}
            protocol:    {ProtocolVersion.Current}
            data format: {IdentityFile.DataFormat}
            """);
        return SimCommands.Ok;
    }
}
