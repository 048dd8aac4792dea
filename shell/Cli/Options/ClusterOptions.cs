using System.CommandLine;
using System.Net;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.Serving;
using Hyperscale.Det.Shell.Node.Cluster;

namespace Hyperscale.Det.Shell.Cli.Options;

/// <summary>The options of the commands that start a cluster.</summary>
internal sealed class ClusterOptions
{
    private const int Replicas = 3;

    private readonly Option<int> _gates;
    private readonly Option<int> _datacenters;
    private readonly Option<int> _managers;
    private readonly Option<int> _workers;
    private readonly Option<int> _cores;
    private readonly Option<string?> _data;
    private readonly Option<IPEndPoint> _http;

    private readonly Option<string[]> _commands = new("--allow-command")
    {
        HelpName = "PROGRAM",
        Description = "Let jobs run only this program or load tool. Repeat the option to name more "
            + "[default: all; none with HYPERSCALE_SECURITY=open]",
    };

    /// <param name="http">What <c>--http</c> is when it is not given.</param>
    public ClusterOptions(IPEndPoint http)
    {
        const int nodesMax = EmbeddedClusterOptions.NodesMax;
        const int datacentersMax = EmbeddedClusterOptions.DatacentersMax;
        _gates = ReplicasOption("--gates", "Number of gates");
        _datacenters = OptionParsers.Whole(
            "--datacenters", 1, datacentersMax, 2, "Number of datacenters; they are named dc-a, dc-b, ...");
        _managers = ReplicasOption("--managers", "Managers in each datacenter");
        _workers = OptionParsers.Whole("--workers", 1, nodesMax, 2, "Workers in each datacenter");
        _cores = OptionParsers.Whole(
            "--cores", 1, JobLimits.CoresMax, 2,
            "Cores that each worker offers; may be more than this machine has");
        _data = new Option<string?>("--data")
        {
            HelpName = "DIR",
            Description = "Keep the cluster's data in this directory; a later cluster of the same size can "
                + "use it again [default: a temporary directory, deleted at the end]",
        };
        _http = OptionParsers.EndPoint(
            "--http", http,
            "HTTP address of the first gate; port 0 picks a free port. The other gates use free ports");
        All = [_gates, _datacenters, _managers, _workers, _cores, _commands, _data, _http];
    }

    public IReadOnlyList<Option> All { get; }

    /// <summary>The cluster that the options describe. Where they say nothing, it grows with the job.
    /// </summary>
    public ClusterShape ReadFor(JobSpec job, ParseResult parsed)
    {
        // Replicas in one process protect nothing, and take processor time from the load. But a data
        // directory fits only the cluster that wrote it.
        var grown = Read(parsed, parsed.GetValue(_data) is null ? 1 : Replicas).GrownFor(job);
        return grown with
        {
            Datacenters = Given(parsed, _datacenters) ?? grown.Datacenters,
            Workers = Given(parsed, _workers) ?? grown.Workers,
            Cores = Given(parsed, _cores) ?? grown.Cores,
        };
    }

    public ClusterShape Read(ParseResult parsed, int replicas = Replicas) => new(
        Given(parsed, _gates) ?? replicas, parsed.GetValue(_datacenters),
        Given(parsed, _managers) ?? replicas, parsed.GetValue(_workers), parsed.GetValue(_cores),
        parsed.GetValue(_data), parsed.GetRequiredValue(_http))
    {
        AllowedCommands = parsed.GetValue(_commands) is { Length: > 0 } programs ? programs : null,
    };

    private static int? Given(ParseResult parsed, Option<int> option) =>
        parsed.GetResult(option) is { Implicit: false } ? parsed.GetValue(option) : null;

    private static Option<int> ReplicasOption(string name, string description)
    {
        var option = OptionParsers.Whole(
            name, 1, EmbeddedClusterOptions.NodesMax, Replicas,
            $"{description} [default: {Replicas} for dev or with --data, otherwise 1]");
        option.DefaultValueFactory = null;
        return option;
    }
}
