namespace Hyperscale.Det.Sim.Cluster.Coverage;

/// <summary>For how many jobs a rule was not demanded. A job that was excused at half of its checks counts as
/// half a job.</summary>
/// <remarks>Only checks that can be excused count, so a rule's other checks do not make it look better. An
/// excuse counts also if the rule held, because a bug would have had the same one.</remarks>
public readonly record struct ExcusedShare(long Jobs, double Excused)
{
    public double Share => Jobs == 0 ? 0 : Excused / Jobs;

    public ExcusedShare Add(ExcusedShare other) => new(Jobs + other.Jobs, Excused + other.Excused);
}
