using System.Text.RegularExpressions;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.JobFile.Parts;

/// <summary>Takes the target from an environment's file, and declares the variables that a job uses and that
/// only such a file or the command has.</summary>
internal static class GivenNames
{
    // The last word says what a value is: a token is secret, but not the URL of tokens.
    private const string SecretName =
        "(^|[_-]|(?<=[a-z])(?=[A-Z]))(?i:(api)?key|pass(word|wd|phrase)?|pwd|secret|token|credentials?|cookie"
        + "|auth(orization)?|session|jwt|bearer)$";

    /// <param name="ofCommand">The names of <c>--var</c>.</param>
    public static JobNode AddTo(JobNode job, List<SavedValue> saved, IReadOnlyList<string> ofCommand)
    {
        if (saved.Find(value => value.IsFor("target")) is { Text: not "" } target)
            job = job.With("target", new JobNode.Text(target.Text, new JobPlace(target.File, target.Name)));
        if (saved is [] && ofCommand is []) return job;

        var names = new ValueNames(job);
        var made = new SortedKeys<string>(ValueNames.ListMade(job));
        var variables = job["variables"] ?? new JobNode.Map([], job.Place);
        foreach (var name in names.ListUsed(job))
        {
            var line = saved.Find(value => value.IsFor(name));
            if (names.IsDeclared(name) || made.Contains(name) || (line is null && !ofCommand.Contains(name)))
                continue;

            var place = line is null ? new JobPlace("", $"--var {name}") : new JobPlace(line.File, line.Name);
            variables = variables.With(name, Declare(name, place));
        }

        return variables is JobNode.Map { Fields: [] } ? job : job.With("variables", variables);
    }

    private static JobNode Declare(string name, JobPlace place) => Regex.IsMatch(name, SecretName)
        ? new JobNode.Map([new("secret", new JobNode.Literal("true", place))], place)
        : new JobNode.Text("", place);
}
