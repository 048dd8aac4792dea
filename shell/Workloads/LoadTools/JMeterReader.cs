using System.Globalization;
using System.Text;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Results.Tools.Outputs;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>Reads the samples of JMeter: a row for each.</summary>
/// <param name="config">Null for the file of a command.</param>
internal sealed class JMeterReader(ToolConfig? config) : CsvReader
{
    private const string Transaction = "Number of samples in transaction";
    private const int ThreadsMax = 1_000_000;

    private readonly JMeterPlan? _plan = config is null ? null : JMeterPlan.Read(config.Spec.Script!);

    // When the last sample of each thread began, in milliseconds.
    private readonly Dictionary<string, long> _begins = [];

    // JMeter leaves out the line of names if the file is there already, as the pipe is.
    private CsvTable _samples = new(
        "timeStamp,elapsed,label,responseCode,responseMessage,threadName,success,failureMessage,bytes,"u8
        + "grpThreads,allThreads,IdleTime"u8);

    private Parent? _parent;
    private long _threadsMax;

    public static ReadOnlySpan<byte> FirstColumn => "timeStamp,"u8;

    private bool IsSuccess => _samples["success"] == "true";

    private JMeterSample Sample => new(
        _samples["success"] switch { "true" => true, "false" => false, _ => null },
        _samples["responseCode"],
        _samples["responseMessage"]);

    private long Bytes => Whole(_samples["bytes"]);

    // A line of its log is "2026-01-02 03:04:05,678 ERROR o.a.j.e.JSR223PostProcessor: Problem in ...".
    public override bool ReadMessage(ReadOnlySpan<byte> line, ToolResults results)
    {
        if (Encoding.UTF8.GetString(line).Split(' ', 5) is [_, _, "ERROR", _, var message])
            results.Note("JMeter logged an error", message, 1);
        return true;
    }

    public override void End(ToolResults results)
    {
        base.End(results);
        if (config is null) return;
        _plan?.NoteUnusedFields(config, results);
        if (_plan?.HidesSamples == true)
            results.Note("requests are miscounted: a parent sample counts each transaction or Debug Sampler "
                + "in it as one; turn its \"Generate parent sample\" off");
        if (_begins.Count > config.Vus)
            results.Note("the test plan ran more threads than vus of the job file");
    }

    protected override void ReadRow(ReadOnlySpan<byte> row, ToolResults results)
    {
        if (row.StartsWith(FirstColumn))
        {
            _samples = new CsvTable(row);
            return;
        }

        _samples.Read(row);
        if (!Number(_samples["elapsed"], out var milliseconds))
        {
            results.Refuse("a line has no number in the column elapsed");
            return;
        }

        var (thread, begin) = (_samples["threadName"], Whole(_samples["timeStamp"]));
        if (IsSubResult(thread, begin, milliseconds)) return;
        // It shows variables, and sends nothing.
        if (IsSuccess && (_plan?.IsDebug(_samples["label"]) ?? _samples["label"] == "Debug Sampler"))
        {
            SeeBegin(thread, begin);
            return;
        }

        _parent = null;
        var isTransaction = _samples["responseMessage"].StartsWith(Transaction, StringComparison.Ordinal);
        var (label, end) = (_samples["label"], begin + milliseconds + Whole(_samples["IdleTime"]));
        var sample = new ToolRequest(results.RowOf(label), end, null, milliseconds, Bytes)
        {
            Origin = results.OriginOf(_samples["URL"]),
        };
        if (isTransaction) results.Details?.AddValue(sample.Name, milliseconds);
        // It repeats its samples, unless the plan generates a parent sample: then they are sub-results.
        if (isTransaction && _begins.TryGetValue(thread, out var last) && last >= begin) return;
        SeeBegin(thread, begin);
        if (config is null && label != "") _parent = new Parent(thread, label, end, isTransaction);
        SeeLoad(begin, end, results);
        AddCheck(label, sample.Name, isTransaction, results);
        if (isTransaction) AddTransaction(sample, results);
        else results.Add(Sample.Judge(sample));
    }

    private void SeeBegin(string thread, long begin)
    {
        // A plan can start new threads without end. They are named anew, and the old ones are over.
        if (_begins.Count >= ThreadsMax) _begins.Clear();
        _begins[thread] = begin;
    }

    private void SeeLoad(long begin, double end, ToolResults results)
    {
        results.Facts.SeeTime(begin / 1000.0);
        if (results.Details is not { } details) return;
        details.SeeLoad(begin, end);
        if (Number(_samples["allThreads"], out var threads))
        {
            // A plan with its own ramp still has to keep the threads that it has started.
            _threadsMax = Math.Max(_threadsMax, (long)threads);
            var hasVus = _plan?.Reads("vus") == true;
            results.Facts.Users.HasOwnShape = !hasVus || !_plan!.Reads("ramp");
            results.SeeUsers(end, threads, hasVus ? Math.Min(_threadsMax, config?.Vus ?? 0) : null);
        }
        if (config?.Rate is not null) details.AddRun(begin);
    }

    // A row has only the message of its first failed assertion, and a parent sample lacks those of its
    // samples. Only the plan tells which samples have assertions at all.
    private void AddCheck(string label, string name, bool isTransaction, ToolResults results)
    {
        if (config is null) return;
        var message = _samples["failureMessage"];
        if (message != "") results.Note("an assertion failed", message, 1);
        if (message != "" || _plan?.HasAssertions(label) == true)
            results.AddCheck(name, "assertions", isPassed: message == "" && (IsSuccess || !isTransaction));
    }

    // We turn sub-results off, but a command's file has them right after their parent. Redirects and embedded
    // files are named like "Home-0". Samples of a transaction keep their names, and lie within its time.
    private bool IsSubResult(string thread, long begin, double milliseconds)
    {
        if (config?.Spec.Arguments.Any(one => one.Contains("subresults", StringComparison.Ordinal)) == false)
            return false;
        if (_parent is not { } parent || thread != parent.Thread) return false;
        var label = _samples["label"];
        if (!parent.IsTransaction)
        {
            return begin <= parent.End && label.StartsWith($"{parent.Label}-", StringComparison.Ordinal)
                && label[parent.Label.Length..].All(letter => letter == '-' || char.IsAsciiDigit(letter));
        }

        return label != parent.Label && (begin < parent.End || (begin == parent.End && milliseconds == 0));
    }

    // The message is "Number of samples in transaction : 4, number of failing samples : 1".
    private void AddTransaction(ToolRequest whole, ToolResults results)
    {
        var counts = _samples["responseMessage"].Split(',')
            .Select(part => Whole(part.Split(' ')[^1])).ToList();
        Sample.AddTransaction(whole, counts[0], counts.ElementAtOrDefault(1), results);
    }

    private static long Whole(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>The sample that the next rows may be parts of.</summary>
    private readonly record struct Parent(string Thread, string Label, double End, bool IsTransaction);
}
