using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>A flow can be called twice, but each step needs its own name. So later ones get a number, and
/// the thresholds of the first.</summary>
internal sealed class RepeatedNames
{
    private readonly List<(string? Workflow, string Written, string Numbered)> _copies = [];

    public static JobNode Number(JobNode job)
    {
        var names = new RepeatedNames();
        job = job.Change("workflows", all => all.ChangeItems(one => names.Number(one, "setup", "steps")));
        return names.Number(names.Number(job, "before"), "after").Change("thresholds", names.AddCopies);
    }

    private JobNode Number(JobNode owner, params string[] lists)
    {
        var taken = new SortedKeys<string>();
        var lastNumbers = new SortedMap<string, int>();
        // The names that the user has written outside of flows stay, so they are collected first.
        foreach (var isInFlow in (bool[])[false, true])
        {
            foreach (var list in lists)
            {
                owner = owner.Change(list, steps => steps.ChangeSteps(step => step.Change("name", Rename)));

                JobNode Rename(JobNode name)
                {
                    var isOwnTurn = isInFlow == (name.Place.Caller is not null);
                    if (!isOwnTurn || name.Scalar is not { } written) return name;
                    if (taken.Add(written) || !isInFlow) return name;

                    lastNumbers[written] = lastNumbers.GetValueOrDefault(written, 1) + 1;
                    var numbered = $"{written} ({lastNumbers[written]})";
                    if (list == "steps") _copies.Add((owner["name"]?.Scalar, written, numbered));
                    return new JobNode.Text(numbered, name.Place);
                }
            }
        }

        return owner;
    }

    private JobNode AddCopies(JobNode thresholds) => thresholds is JobNode.List
        ? new JobNode.List([.. thresholds.Items.SelectMany(ListWithCopies)], thresholds.Place)
        : thresholds;

    private IEnumerable<JobNode> ListWithCopies(JobNode threshold) => _copies
        .Where(copy => copy.Written == threshold["step"]?.Scalar)
        .Where(copy => (threshold["workflow"]?.Scalar ?? copy.Workflow) == copy.Workflow)
        .Select(copy => copy.Numbered).Distinct()
        .Select(numbered => threshold.With("step", new JobNode.Text(numbered, threshold.Place)))
        .Prepend(threshold);
}
