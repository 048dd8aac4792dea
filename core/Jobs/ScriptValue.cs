using Hyperscale.Det.Jobs.Scenarios;
using Hyperscale.Det.Kernel.Wire;

namespace Hyperscale.Det.Jobs;

/// <summary>A variable of the job that a tool's script finds in its environment.</summary>
/// <param name="Value">Null for a secret that is erased.</param>
[Encoded]
public sealed partial record ScriptValue(
    [Field(1, Max = JobLimits.NameLengthMax)] string Name,
    [Field(2, Max = JobLimits.VariableLengthMax)] string? Value,
    [Field(4, Presence.Optional)] bool IsSecret = false)
{
    // With these, a job could load other code, hide results, or change where the load goes.
    private const string Reserved = "PATH HOME TMPDIR BASH_ENV SHELLOPTS CLASSPATH HEAP GCONV_PATH GODEBUG";

    private const string ReservedStarts =
        "HYPERSCALE_ K6_ LOCUST_ JMETER_ LD_ DYLD_ GLIBC_ PYTHON JAVA_ _JAVA_ JDK_ JRE_ JVM_ "
        + "SSL_ OPENSSL_ XDG_";

    /// <summary>Whether the tool or the system would read a variable of this name as a setting.</summary>
    public static bool IsSetting(string name) => Reserved.Split(' ').Contains(name)
        || name.ToUpperInvariant() is "HTTP_PROXY" or "HTTPS_PROXY" or "ALL_PROXY" or "NO_PROXY"
        || ReservedStarts.Split(' ').Any(start => name.StartsWith(start, StringComparison.Ordinal));

    /// <summary>Whether the script that starts JMeter overwrites the variable, or gives it to Java.</summary>
    public static bool IsOfJMeter(string name) =>
        name is "SERVER" or "ARGS" or "DUMP" or "GC_ALGO" or "VERBOSE_GC" or "RUN_IN_DOCKER";

    /// <summary>All that the workflow's script gets, with the values of <c>before</c>.</summary>
    public static IEnumerable<ScriptValue> In(WorkflowSpec workflow) => workflow.Tool is not { } tool ? [] :
        tool.Values.Concat(workflow.Given.Select(given =>
                new ScriptValue(given.Name, given.Value, given.ToVariable().Source is VariableSource.Secret)))
            .Where(one => !IsSetting(one.Name) && !(tool.Tool == LoadTool.JMeter && IsOfJMeter(one.Name)));

    public static IReadOnlyList<string> SecretsIn(WorkflowSpec workflow) =>
    [
        .. In(workflow).Where(one => one is { IsSecret: true, Value: not null }).SelectMany(one =>
            workflow.Tool!.Values.Contains(one) ? JobSecrets.WithItems(one.Value!) : [one.Value!]),
    ];

    // Readers skip the mark. It tells a journal that the bytes have a secret.
    public static void Write(FieldWriter writer, ScriptValue value)
    {
        writer.Text(1, value.Name);
        if (value is { IsSecret: true, Value: not null }) writer.Bytes(3, JobSecrets.Mark);
        if (value.Value is { } text) writer.Text(2, text);
        writer.Flag(4, value.IsSecret);
    }

    // A record prints its fields, and messages are printed in logs and traces.
    public override string ToString() => Name;

    internal VariableSpec ToVariable() => new(Name, IsSecret
        ? new VariableSource.Secret(Value)
        : new VariableSource.Constant(TextTemplate.Literal(Value ?? "").Written));
}
