using Hyperscale.Det.Scenarios;
using Hyperscale.Det.Shell.Generator.Loop;

namespace Hyperscale.Det.Shell.Generator.Steps;

/// <summary>Takes the events of a stream to a user's meter and to its run.</summary>
internal sealed class StreamListener(LoadUser user, ScenarioRun run) : IStreamListener
{
    public void OnEvent() => user.RecordEvent(user.Timing.LastByte);

    public bool IsAwaited(in AnswerView one) => run.IsAwaited(one);
}
