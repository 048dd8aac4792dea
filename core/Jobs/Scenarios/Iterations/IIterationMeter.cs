namespace Hyperscale.Det.Jobs.Scenarios.Iterations;

/// <summary>Counts what the result must tell about an iteration, besides its requests.</summary>
public interface IIterationMeter
{
    /// <summary>Counts something for the notes of the result.</summary>
    void Tell(string note);

    /// <summary>The outermost <c>until</c> around this step has held.</summary>
    void UntilHeld(int index);
}
