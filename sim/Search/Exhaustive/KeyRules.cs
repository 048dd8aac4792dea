using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Sim.Search.Exhaustive;

/// <summary>One key makes one job (AD-40). Remembers what the gates have done with the key.</summary>
/// <remarks>The checks return the broken rule, or null.</remarks>
internal struct KeyRules
{
    private JobId _job;
    private bool _isCommitted;
    private bool _wasFirstTold;

    /// <summary>How many submissions were accepted.</summary>
    public byte Accepted { get; private set; }

    public string? CheckLedger(GateFacts gate)
    {
        _isCommitted |= gate.IsKeyCommitted;
        foreach (var job in gate.Jobs)
        {
            if (_job == default) _job = job;
            if (job != _job) return $"one key made two jobs: {_job} and {job}";
        }

        return null;
    }

    public readonly string? CheckCommand(ISlotCommand command) => command.Slot.Job == _job
        ? null
        : $"the manager gets a command for job {command.Slot.Job}, which is in no ledger";

    public string? CheckAnswer(ClientResponse response)
    {
        if (response is ClientResponse.OutcomeUnknown or ClientResponse.Unavailable or ClientResponse.Pending)
            return null;
        if (response is not ClientResponse.Accepted accepted)
            return $"a valid submission is answered with {response.GetType().Name}";
        if (accepted.Job != _job) return $"a client is told of job {accepted.Job}, which is in no ledger";
        if (!_isCommitted) return "a submission is accepted while its job can still be withdrawn";
        if (_wasFirstTold && !accepted.WasDuplicate) return "two submissions are told that they made the job";

        _wasFirstTold |= !accepted.WasDuplicate;
        Accepted++;
        return null;
    }

    public readonly void AddTo(ref Fingerprint print)
    {
        _job.AddTo(ref print);
        print.Add(_isCommitted);
        print.Add(_wasFirstTold);
        print.Add((long)Accepted);
    }
}
