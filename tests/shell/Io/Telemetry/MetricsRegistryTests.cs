using System.Diagnostics.Metrics;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Tests.Shell.Io.Telemetry;

public class MetricsRegistryTests
{
    [Fact]
    public void A_counter_is_summed_for_each_set_of_labels_whatever_their_order()
    {
        using var registry = new MetricsRegistry();
        var jobs = registry.Meter.CreateCounter<long>("hyperscale.jobs.ended", null, "Jobs ended");
        jobs.Add(2, new("node", "gate-1"), new("state", "Failed"));
        jobs.Add(3, new("state", "Failed"), new("node", "gate-1"));
        jobs.Add(1, new KeyValuePair<string, object?>("node", "gate-2"));

        Assert.Equal(
            "# HELP hyperscale_jobs_ended_total Jobs ended\n# TYPE hyperscale_jobs_ended_total counter\n"
            + "hyperscale_jobs_ended_total{node=\"gate-1\",state=\"Failed\"} 5\n"
            + "hyperscale_jobs_ended_total{node=\"gate-2\"} 1\n",
            registry.Write());
    }

    [Fact]
    public void A_gauge_is_read_when_asked_and_shows_its_newest_value()
    {
        using var registry = new MetricsRegistry();
        var value = 1;
        registry.Meter.CreateObservableGauge("queue.bytes", () => value, "By", "Waiting");
        Assert.Contains("queue_bytes_bytes 1\n", registry.Write(), StringComparison.Ordinal);
        value = 4;
        Assert.Contains("queue_bytes_bytes 4\n", registry.Write(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_observable_gauge_shows_what_this_scrape_observed_and_a_counter_stays()
    {
        using var registry = new MetricsRegistry();
        List<string> known = ["dc-a", "dc-b"];
        IEnumerable<Measurement<long>> Observe() =>
            known.Select(name => new Measurement<long>(1, new KeyValuePair<string, object?>("dc", name)));
        registry.Meter.CreateObservableGauge("hyperscale.cores", Observe);
        registry.Meter.CreateObservableUpDownCounter("hyperscale.slots", Observe);
        registry.Meter.CreateObservableCounter("hyperscale.jobs", Observe);
        registry.Write();

        known.Remove("dc-a");
        var text = registry.Write();

        Assert.Equal(
            [
                "hyperscale_cores{dc=\"dc-b\"} 1", "hyperscale_jobs_total{dc=\"dc-a\"} 1",
                "hyperscale_jobs_total{dc=\"dc-b\"} 1", "hyperscale_slots{dc=\"dc-b\"} 1",
            ],
            text.Split('\n').Where(line => line.Contains('{')));
    }

    [Fact]
    public async Task Scrapes_at_the_same_time_each_show_every_gauge()
    {
        using var registry = new MetricsRegistry();
        for (var i = 0; i < 20; i++) registry.Meter.CreateObservableGauge($"gauge.{i:d2}", () => 1);

        var texts = await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => Task.Run(registry.Write)));

        Assert.All(texts, text => Assert.Equal(texts[0], text));
        Assert.Contains("gauge_19 1\n", texts[0], StringComparison.Ordinal);
    }

    [Fact]
    public void A_histogram_counts_what_is_at_most_each_bound_with_its_sum_and_count()
    {
        using var registry = new MetricsRegistry();
        var advice = new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.5, 1] };
        var ratio = registry.Meter.CreateHistogram("hyperscale.ratio", null, "Done", tags: null, advice);
        var node = new KeyValuePair<string, object?>("node", "a");
        foreach (var value in (double[])[0.25, 0.5, 0.75, 3]) ratio.Record(value, node);
        registry.Meter.CreateHistogram<long>("hyperscale.sizes").Record(7);

        Assert.Equal(
            "# HELP hyperscale_ratio Done\n# TYPE hyperscale_ratio histogram\n"
            + "hyperscale_ratio_bucket{node=\"a\",le=\"0.5\"} 2\n"
            + "hyperscale_ratio_bucket{node=\"a\",le=\"1\"} 3\n"
            + "hyperscale_ratio_bucket{node=\"a\",le=\"+Inf\"} 4\n"
            + "hyperscale_ratio_sum{node=\"a\"} 4.5\n"
            + "hyperscale_ratio_count{node=\"a\"} 4\n"
            + "# HELP hyperscale_sizes \n# TYPE hyperscale_sizes histogram\n"
            + "hyperscale_sizes_bucket{le=\"+Inf\"} 1\nhyperscale_sizes_sum 7\nhyperscale_sizes_count 1\n",
            registry.Write());
    }

    [Fact]
    public void Two_registries_do_not_hear_each_other()
    {
        using var one = new MetricsRegistry();
        using var other = new MetricsRegistry();
        one.Meter.CreateCounter<long>("only.one").Add(1);

        Assert.Equal("", other.Write());
    }

    [Fact]
    public void Label_values_and_help_are_escaped_and_names_made_legal()
    {
        Assert.Equal("a\\\\b\\\"c\\nd", PrometheusText.LabelValue("a\\b\"c\nd"));
        Assert.Equal("one\\ntwo \"three\" \\\\", PrometheusText.Help("one\ntwo \"three\" \\"));
        Assert.Equal("_9_lives_x", PrometheusText.Name("9-lives.x"));
        Assert.Equal(
            "{a=\"1\",b_c=\"x\"}",
            PrometheusText.Labels([new("b.c", "x"), new KeyValuePair<string, object?>("a", 1)]));
    }

    [Fact]
    public void Numbers_are_written_as_prometheus_reads_them()
    {
        Assert.Equal("+Inf", PrometheusText.Value(double.PositiveInfinity));
        Assert.Equal("-Inf", PrometheusText.Value(double.NegativeInfinity));
        Assert.Equal("NaN", PrometheusText.Value(double.NaN));
        Assert.Equal("0.25", PrometheusText.Value(0.25));
    }
}
