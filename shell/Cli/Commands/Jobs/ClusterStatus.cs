using System.CommandLine;
using System.Text.Json;
using Hyperscale.Det.Nodes.ClusterReports;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Cli.Views;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Commands.Jobs;

/// <summary>The part of <c>status</c> that is about the cluster.</summary>
internal sealed class ClusterStatus
{
    public const string Help = """
        --cluster says what is wrong, and lists the datacenters and nodes, problems first:
          cores        in use / offered
          cpu, memory  the share in use
          contact      when the node was last heard

        --ledger adds every copy (replica) of the gates' ledger groups:
          role         'primary' leads the group; 'backup' follows
          view         grows each time the group chooses a leader
          commit, op   the last committed and the last received log entry
          lag          how many committed entries this copy is behind
          fence        the view that the leader sends with its commands
          lease        yes if the leader may answer reads without asking the others
          life         grows each time the gate's disk was lost and recovered
        """;

    private readonly Option<bool> _all = new("--all")
    {
        Description = "With --cluster: also show every worker, and the health signals of datacenters",
    };

    private readonly Option<bool> _ledger = new("--ledger")
    {
        Description = "With --cluster: also show the gates' ledger groups",
    };

    private readonly Option<bool> _check = new("--check")
    {
        Description = "With --cluster: exit with 6 if there is a problem, and 7 if that is not known yet",
    };

    public Option<bool> Option { get; } = new("--cluster")
    {
        Description = "Show the cluster's datacenters and nodes, instead of a job",
    };

    /// <summary>Adds the options that only count beside <see cref="Option"/>.</summary>
    public void AddDetailsTo(Command command)
    {
        foreach (var detail in new[] { _all, _ledger, _check })
        {
            command.Options.Add(detail);
            command.Validators.Add(result =>
            {
                if (result.GetValue(detail) && !result.GetValue(Option))
                    result.AddError($"{detail.Name} needs --cluster");
            });
        }
    }

    public ExitCode Show(ClusterJson cluster, ParseResult parsed, bool isJson, CliContext context)
    {
        if (isJson) context.Out.WriteLine(JsonSerializer.Serialize(cluster, ApiJson.Indented.ClusterJson));
        else ClusterView.Draw(cluster, parsed.GetValue(_all), parsed.GetValue(_ledger), context);
        return !parsed.GetValue(_check) ? ExitCode.Ok : ClusterProblems.Judge(cluster) switch
        {
            ClusterVerdict.Fine => ExitCode.Ok,
            ClusterVerdict.NotKnown => ExitCode.Inconclusive,
            ClusterVerdict.Problem => ExitCode.ThresholdCrossed,
        };
    }
}
