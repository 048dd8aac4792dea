namespace Hyperscale.Det.Sim.Cluster.Coverage;

/// <summary>For how many jobs a rule was not demanded. A job that was excused at half of its checks counts as
/// half a job.</summary>
public readonly record struct ExcusedShare(long Jobs, double Excused)
{
    public double Share => Jobs == 0 ? 0 : Excused / Jobs;

    public ExcusedShare Add(ExcusedShare other) => new(Jobs + other.Jobs, Excused + other.Excused);
}
