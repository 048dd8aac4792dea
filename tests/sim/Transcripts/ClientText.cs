using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Tests.Sim.Transcripts;

/// <summary>Requests and answers of clients as text; null for those that are left out.</summary>
internal sealed class ClientText(JobNames names)
{
    public string? Of(ClientRequest request) => request switch
    {
        // A drawn key is long, and the scenario has not chosen it.
        ClientRequest.SubmitJob { Key: { } key } submit
            when !key.Text.StartsWith("drawn-", StringComparison.Ordinal) =>
            $"submit {submit.Spec.Name} with key {key}",
        ClientRequest.SubmitJob submit => $"submit {submit.Spec.Name}",
        ClientRequest.CancelJob cancel => $"cancel {names.Of(cancel.Job)}",
        _ => null,
    };

    public string? Of(ClientResponse response) => response switch
    {
        ClientResponse.Accepted { WasDuplicate: true } known => $"{names.Of(known.Job)} was accepted before",
        ClientResponse.Accepted accepted => $"accepted {names.Of(accepted.Job)}",
        ClientResponse.Pending pending => $"no answer yet; ask again after {pending.RetryAfter}",
        ClientResponse.KeyReused { Job: { } job } =>
            $"refused: the key belongs to {names.Of(job)}, another job",
        ClientResponse.KeyReused => "refused: the key belongs to another submission",
        ClientResponse.KeyExpired => "refused: the key has expired",
        ClientResponse.Rejected rejected => $"refused: {rejected.Reason}",
        ClientResponse.Invalid invalid =>
            $"invalid: {string.Join("; ", invalid.Faults.Select(fault => $"{fault.Path} {fault.Message}"))}",
        ClientResponse.Unavailable unavailable => $"not now: {unavailable.Reason}",
        ClientResponse.OutcomeUnknown unknown => $"the outcome is unknown: {unknown.Reason}",
        ClientResponse.CancelAccepted { Job: var job } =>
            $"{names.Of(job.Id)} is {Words.Of(job.State)}: {job.Reason}",
        _ => null,
    };
}
