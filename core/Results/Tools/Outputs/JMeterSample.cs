using Hyperscale.Det.Results.Tools.Counts;

namespace Hyperscale.Det.Results.Tools.Outputs;

/// <summary>Decides what one sample of JMeter counts as.</summary>
/// <param name="IsSuccess">Null if the row does not say.</param>
/// <param name="Code">The status. Without an answer, it is a text that names the exception.</param>
/// <param name="Message">The column <c>responseMessage</c>.</param>
public readonly record struct JMeterSample(bool? IsSuccess, string Code, string Message)
{
    private const int TransactionSamplesMax = 1_000_000;

    private bool HasAnswer => !Code.StartsWith("Non HTTP", StringComparison.Ordinal);

    /// <param name="request">The sample as a request that succeeded.</param>
    public ToolRequest Judge(ToolRequest request)
    {
        if (IsSuccess == true) return request;
        var error = NameError();
        var hasWaited = HasAnswer || ErrorText.IsTimeout(error);
        return request with { Error = error, Milliseconds = hasWaited ? request.Milliseconds : null };
    }

    /// <summary>Counts a transaction whose own samples have no rows.</summary>
    /// <param name="whole">The transaction as a request that succeeded.</param>
    public void AddTransaction(ToolRequest whole, long samples, long failedSamples, ToolResults results)
    {
        // An assertion can fail a transaction whose samples all succeeded.
        var failed = Math.Max(failedSamples, IsSuccess == false ? 1 : 0);
        var error = NameError();
        // The first stands for all with their time and their bytes.
        for (var i = 0; i < Math.Min(samples, TransactionSamplesMax); i++)
        {
            var sample = i == 0 ? whole : whole with { Milliseconds = null, Bytes = 0 };
            results.Add(i < failed ? sample with { Error = error } : sample);
        }
    }

    private string NameError()
    {
        if (!HasAnswer) return ErrorText.Short(Code);
        if (HttpStatus.ErrorOf(Code) is { } badStatus) return badStatus;
        return Message.StartsWith("Embedded resource", StringComparison.Ordinal)
            ? "embedded file failed"
            : "assertion failed";
    }
}
