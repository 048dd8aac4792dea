using System.Diagnostics.Metrics;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Shell.Node.Hosting;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>The gauges of a gate: its jobs, and what it knows of the datacenters.</summary>
internal sealed class GateMetrics(IGateApi gate)
{
    private KeyValuePair<string, object?> Node => new("node", gate.Id.Name);

    public void AddTo(Meter meter)
    {
        meter.CreateObservableGauge(
            "hyperscale.gate.serving", () => new Measurement<int>(gate.WhyNotServing is null ? 1 : 0, Node),
            null, "1 if the gate takes requests and reaches a quorum, else 0");
        meter.CreateObservableGauge(
            "hyperscale.jobs.waiting", () => new Measurement<int>(gate.WaitingJobs, Node), null,
            "Jobs that wait for their start; each job counts at one gate");
        meter.CreateObservableGauge(
            "hyperscale.crashes", () => new[] { CountCrashes(inJob: true), CountCrashes(inJob: false) }, null,
            "Internal errors that stopped this gate, a manager or a worker in the last hour");
        meter.CreateObservableGauge(
            "hyperscale.datacenter.cores.wanted",
            () => gate.WantedCores.Select(one =>
                new Measurement<int>(one.Cores, Node, new("datacenter", one.Datacenter))),
            null, "Cores that open jobs use or wait for; each job counts at one gate");
        AddDatacenters(meter);
        AddPressure(meter);
        AddHealth(meter);
        AddLatencies(meter);
    }

    private Measurement<int> CountCrashes(bool inJob) => new(
        gate.Crashes.Count(crash => crash.Job.HasValue == inJob), Node, new("scope", inJob ? "job" : "node"));

    private void AddDatacenters(Meter meter)
    {
        void Add(string name, string help, Func<DatacenterStatus, double> value) =>
            meter.CreateObservableGauge($"hyperscale.datacenter.{name}", () => Seen(value), null, help);

        Add("workers", "Workers in the datacenter", dc => dc.Heartbeat!.Workers);
        Add("cores", "Cores of the datacenter's workers", dc => dc.Heartbeat!.CoresTotal);
        Add("cores.free", "Cores that are neither in use nor reserved", dc => dc.Heartbeat!.CoresFree);
        Add("queued.workflows", "Workflows of started jobs that wait for cores",
            dc => dc.Heartbeat!.QueuedWorkflows);
        // The only metric that a silent datacenter keeps.
        meter.CreateObservableGauge(
            "hyperscale.datacenter.heartbeat.age",
            () => from dc in gate.Cluster.Datacenters
                  where dc.Heartbeat is not null
                  select Of(dc, dc.Age.TotalSeconds),
            "s", "Time since the gate last heard from the datacenter");
    }

    private void AddPressure(Meter meter) => meter.CreateObservableGauge(
        "hyperscale.datacenter.pressure",
        () => from dc in gate.Cluster.Datacenters
              where dc.Heartbeat?.Resources is not null && !dc.IsSilent
              from used in (IEnumerable<(string Resource, double Share)>)
                  [
                      ("cpu", dc.Heartbeat!.Resources!.CpuPressure),
                      ("memory", dc.Heartbeat!.Resources!.MemoryPressure),
                  ]
              select new Measurement<double>(
                  used.Share, Node, new("datacenter", dc.Name), new("resource", used.Resource)),
        null, "Share of the cores or memory of a datacenter's workers that is in use, 0 to 1");

    private void AddHealth(Meter meter)
    {
        meter.CreateObservableGauge(
            "hyperscale.datacenter.health",
            () => from dc in gate.Cluster.Datacenters
                  from signal in dc.Signals?.All ?? []
                  select new Measurement<double>(
                      (int)signal.Health, Node, new("datacenter", dc.Name), new("signal", signal.Name)),
            null, "Health by managers, resources and latency: 0 healthy, 1 busy, 2 degraded, 3 unhealthy");
        meter.CreateObservableGauge(
            "hyperscale.slo.predicted.score",
            () => from dc in gate.Cluster.Datacenters
                  where dc.Signals?.Prediction is not null
                  select Of(dc, dc.Signals!.Prediction!.Score),
            null, "The score that the pressure on a datacenter's workers predicts; 1 is the best");
    }

    private void AddLatencies(Meter meter)
    {
        void Add(string name, string help, Func<SloView, double?> value, string? unit = null) =>
            meter.CreateObservableGauge(
                name,
                () => from dc in gate.Cluster.Datacenters
                      let known = dc.Latencies is { } slo ? value(slo) : null
                      where known is not null
                      select Of(dc, known.Value),
                unit, help);

        // Without samples there is no latency. A zero would look like a very fast target.
        void AddLatency(string name, string help, Func<SloSummary, double> milliseconds)
        {
            double? Measured(SloView slo) => slo.Summary.Samples > 0 ? milliseconds(slo.Summary) : null;
            Add($"hyperscale.slo.{name}", help, slo => Measured(slo) / 1000, "s");
        }

        AddLatency("p50", "Median latency of the datacenter's recent requests", recent => recent.P50Ms);
        AddLatency("p95", "95th percentile of the datacenter's recent latencies", recent => recent.P95Ms);
        AddLatency("p99", "99th percentile of the datacenter's recent latencies", recent => recent.P99Ms);
        Add("hyperscale.slo.samples", "Number of recent latencies that were measured",
            slo => slo.Summary.Samples);
        Add("hyperscale.slo.score",
            "Recent latencies compared with their goals; 1 meets them, lower is better",
            slo => slo.Summary.Score);
        Add("hyperscale.slo.health",
            "2 if a target is slower or fails more often from here than elsewhere, else 0",
            slo => slo.Findings.Count > 0 ? 2 : 0);
    }

    private IEnumerable<Measurement<double>> Seen(Func<DatacenterStatus, double> value) =>
        from dc in gate.Cluster.Datacenters
        where dc.Heartbeat is not null && !dc.IsSilent
        select Of(dc, value(dc));

    private Measurement<double> Of(DatacenterStatus datacenter, double value) =>
        new(value, Node, new("datacenter", datacenter.Name));
}
