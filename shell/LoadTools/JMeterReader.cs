using System.Globalization;
using System.Text;
using Hyperscale.Det.Shell.LoadTools.Counts;
using Hyperscale.Det.Shell.WorkloadPipe;

namespace Hyperscale.Det.Shell.LoadTools;

/// <summary>Reads the samples of JMeter: a row for each.</summary>
/// <param name="run">Null for the file of a command.</param>
internal sealed class JMeterReader(ToolRun? run) : CsvReader
{
    private const string Transaction = "Number of samples in transaction";
    private const int ThreadsMax = 1_000_000;

    // When the last sample of each thread began, in milliseconds.
    private readonly Dictionary<string, long> _begins = [];

    // JMeter leaves out the line of names if the file is there already, as the pipe is.
    private CsvTable _samples =
        new(["timeStamp", "elapsed", "responseCode", "responseMessage", "threadName", "success", "bytes"]);

    private Parent? _parent;

    public static ReadOnlySpan<byte> FirstColumn => "timeStamp,"u8;

    // Without an answer, the code is a text that names the exception.
    private bool HasAnswer => !_samples["responseCode"].StartsWith("Non HTTP", StringComparison.Ordinal);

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
        if (run is null) return;
        JMeterPlan.NoteUnusedFields(run, results);
        if (_begins.Count > run.Vus) results.Note("the test plan ran more threads than vus of the job file");
    }

    protected override void ReadRow(ReadOnlySpan<byte> row, ToolResults results)
    {
        if (row.StartsWith(FirstColumn))
        {
            _samples = new CsvTable(CsvTable.Split(row));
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
        _parent = null;
        var isTransaction = _samples["responseMessage"].StartsWith(Transaction, StringComparison.Ordinal);
        // It repeats its samples, unless the plan generates a parent sample: then they are sub-results.
        if (isTransaction && _begins.TryGetValue(thread, out var last) && last >= begin) return;
        // A plan can start new threads without end. They are named anew, and the old ones are over.
        if (_begins.Count >= ThreadsMax) _begins.Clear();
        _begins[thread] = begin;
        var end = begin + milliseconds + Whole(_samples["IdleTime"]);
        if (_samples["label"] is not "" and var label)
            _parent = new Parent(thread, label, end, isTransaction);
        results.SeeTime(begin / 1000.0);
        results.AddBytes(Whole(_samples["bytes"]));
        if (isTransaction) AddTransaction(milliseconds, results);
        else if (_samples["success"] == "true") results.Succeed(milliseconds);
        else results.Fail(Error(), HasAnswer || ErrorText.IsTimeout(Error()) ? milliseconds : null);
    }

    // We turn sub-results off, but a command's file has them right after their parent. Redirects and embedded
    // files are named like "Home-0". Samples of a transaction keep their names, and lie within its time.
    private bool IsSubResult(string thread, long begin, double milliseconds)
    {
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
    private void AddTransaction(double milliseconds, ToolResults results)
    {
        var counts = _samples["responseMessage"].Split(',')
            .Select(part => Whole(part.Split(' ')[^1])).ToList();
        if (counts[0] == 0) return;
        // An assertion can fail a transaction whose samples all succeeded.
        var failed = Math.Max(counts.Count > 1 ? counts[1] : 0, _samples["success"] == "false" ? 1 : 0);
        results.Count(counts[0]);
        results.AddErrors(Error(), failed);
        // The time of all its samples together.
        if (failed > 0) results.AddFailedLatency(milliseconds, 1);
        else results.AddLatency(milliseconds, 1);
    }

    private string Error()
    {
        if (!HasAnswer) return ErrorText.Short(_samples["responseCode"]);
        return HttpStatus.ErrorOf(_samples["responseCode"])
            ?? (_samples["responseMessage"].StartsWith("Embedded resource", StringComparison.Ordinal)
                ? "embedded file failed"
                : "assertion failed");
    }

    private static long Whole(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>The sample that the next rows may be parts of.</summary>
    private readonly record struct Parent(string Thread, string Label, double End, bool IsTransaction);
}
