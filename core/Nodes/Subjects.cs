using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Ids;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Nodes;

/// <summary>Finds the one job or slot that an input or an effect is about; null if there is none.</summary>
public static class Subjects
{
    public static JobId? FindJob(NodeInput input) => input switch
    {
        NodeInput.Received received => FindJob(received.Message),
        NodeInput.ClientRequested asked => FindJob(asked.Request),
        NodeInput.WorkloadReported reported => reported.Attempt.Slot.Job,
        NodeInput.WorkloadExited exited => exited.Attempt.Slot.Job,
        _ => null,
    };

    public static JobId? FindJob(NodeEffect effect) => effect switch
    {
        NodeEffect.Send send => FindJob(send.Message),
        NodeEffect.StartWorkload start => start.Attempt.Slot.Job,
        NodeEffect.StopWorkload stop => stop.Attempt.Slot.Job,
        NodeEffect.ThrottleWorkload throttle => throttle.Attempt.Slot.Job,
        NodeEffect.HoldRamp hold => hold.Attempt.Slot.Job,
        _ => null,
    };

    public static JobId? FindJob(ClientRequest request) => request switch
    {
        ClientRequest.GetJob get => get.Job,
        ClientRequest.ExplainJob explain => explain.Job,
        ClientRequest.WatchJob watch => watch.Job,
        ClientRequest.CancelJob cancel => cancel.Job,
        _ => null,
    };

    public static SlotKey? FindSlot(Message message) => message switch
    {
        ISlotCommand command => command.Slot,
        Message.SlotReserved reserved => reserved.Slot,
        Message.SlotDeferred deferred => deferred.Slot,
        Message.SlotRefused refused => refused.Slot,
        Message.SlotStarted started => started.Slot,
        Message.SlotHeld held => held.Slot,
        Message.SlotProgressed progressed => progressed.Slot,
        Message.SlotFinished finished => finished.Slot,
        Message.NotPrimary notPrimary => notPrimary.Slot,
        Message.RetryAsked asked => asked.Attempt.Slot,
        Message.StartAttempt start => start.Attempt.Slot,
        Message.StopAttempt stop => stop.Attempt.Slot,
        Message.AttemptAccepted accepted => accepted.Attempt.Slot,
        Message.AttemptRefused refused => refused.Attempt.Slot,
        Message.AttemptProgressed progressed => progressed.Attempt.Slot,
        Message.AttemptFinished finished => finished.Attempt.Slot,
        Message.AttemptResultCommitted committed => committed.Attempt.Slot,
        _ => null,
    };

    private static JobId? FindJob(Message message) =>
        message is Message.ClientCall call ? FindJob(call.Request) : FindSlot(message)?.Job;
}
