using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Nodes.Client;

/// <summary>The times of <see cref="GateTries"/>.</summary>
/// <param name="AnswerWithin">How long one gate may take to answer.</param>
/// <param name="BackoffMin">The longest pause after the first round. It doubles with each round.</param>
/// <param name="GiveUpAfter">When the last round begins.</param>
/// <param name="GiveUpInDoubtAfter">The same for a change that may have been carried out.</param>
public sealed record TryLimits(
    Duration AnswerWithin,
    Duration BackoffMin,
    Duration BackoffMax,
    Duration GiveUpAfter,
    Duration GiveUpInDoubtAfter)
{
    /// <summary>For commands. A gate holds a submission until its first datacenter answers, so the time for
    /// an answer is long.</summary>
    public static readonly TryLimits OfCommands = new(
        AnswerWithin: Duration.FromSeconds(60),
        BackoffMin: Duration.FromMilliseconds(300),
        BackoffMax: Duration.FromMilliseconds(600),
        GiveUpAfter: Duration.FromSeconds(20),
        GiveUpInDoubtAfter: Duration.FromSeconds(20));

    /// <summary>For a command that submits. In doubt, it tries for longer than a job can wait for its first
    /// datacenter: by then the key has a job or is free again.</summary>
    public static readonly TryLimits OfSubmitting =
        OfCommands with { GiveUpInDoubtAfter = Duration.FromSeconds(90) };

    /// <summary>For a command that follows a job. The time counts from the last news of the job.</summary>
    public static readonly TryLimits OfFollowing = OfCommands with { GiveUpAfter = Duration.FromMinutes(1) };
}
