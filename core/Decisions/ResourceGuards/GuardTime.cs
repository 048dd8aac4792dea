using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>For how long a guard held a workload at a level, because of one resource.</summary>
/// <param name="Warned">Includes <paramref name="Throttled"/>.</param>
[Encoded]
public sealed partial record GuardTime(
    [Field(1)] GuardDimension Resource, [Field(2)] Duration Warned, [Field(3)] Duration Throttled)
{
    public const int CountMax = (int)GuardDimension.FileDescriptors + 1;

    /// <summary>The longest times of each resource. Workloads run at the same time, so a sum would say
    /// nothing.</summary>
    public static IReadOnlyList<GuardTime> Merge(IReadOnlyList<GuardTime> a, IReadOnlyList<GuardTime> b) =>
        b.Count == 0 ? a :
        [
            .. from one in a.Concat(b)
               orderby one.Resource
               group one by one.Resource into same
               select new GuardTime(same.Key, same.Max(one => one.Warned), same.Max(one => one.Throttled)),
        ];
}
