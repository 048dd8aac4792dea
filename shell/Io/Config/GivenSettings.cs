using System.Collections;
using System.Text.Json;
using Hyperscale.Det.Decisions.CapacitySpillover;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Decisions.ResourceGuards;
using Hyperscale.Det.Decisions.RetriesAndBestEffort;
using Hyperscale.Det.Decisions.RouteLearning;
using Hyperscale.Det.Decisions.SloHealth;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel.Settings;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Nodes.Ledgers.Gate;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>Settings by name, from the environment and from <c>$.settings</c> of a configuration file; the
/// environment's count where both give one.</summary>
internal sealed class GivenSettings
{
    private static readonly string[] Prefixes =
    [
        IdempotencyConfig.Prefix, RetryBudgetConfig.Prefix, BestEffortConfig.Prefix,
        CapacityConfig.SpilloverPrefix, CapacityConfig.CapacityPrefix, CapacityConfig.JobPrefix,
        AdaptiveRoutingConfig.Prefix, ResourceConfig.Prefix,
        SloConfig.Prefix, FileConfig.Prefix, DrainConfig.Prefix, ArchiveConfig.Prefix,
        CapacityConfig.JobStopPrefix,
    ];

    private readonly SortedDictionary<string, string> _environment = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, string> _file = new(StringComparer.Ordinal);

    /// <summary>What the environment of this process gives.</summary>
    public static IReadOnlyList<GivenSetting> OfProcess() => Among(
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(entry => new GivenSetting((string)entry.Key, (string?)entry.Value ?? "")));

    /// <summary>The settings among all variables of an environment, mistyped ones included.</summary>
    public static IReadOnlyList<GivenSetting> Among(IEnumerable<GivenSetting> variables)
    {
        List<GivenSetting> ours = [.. variables.Where(variable => IsOurs(variable.Name))];
        var services = new ServiceVariables(ours);
        return ours.FindAll(variable => !services.Contains(variable));
    }

    /// <summary>The settings of a process that reads no configuration file.</summary>
    /// <exception cref="ConfigException">Names every setting that is unknown or out of range.</exception>
    public static ReadSettings OfEnvironment(IReadOnlyList<GivenSetting> environment)
    {
        var given = new GivenSettings(environment);
        var faults = new List<string>();
        var config = given.Read(faults);
        return faults.Count == 0 ? config : throw new ConfigException(string.Join('\n', faults));
    }

    public GivenSettings(IEnumerable<GivenSetting> environment)
    {
        foreach (var (name, value) in environment) _environment[name] = value;
    }

    /// <summary>Takes over the members of the file's object.</summary>
    public void Add(JsonElement settings, List<string> faults)
    {
        if (settings.ValueKind != JsonValueKind.Object)
        {
            faults.Add("$.settings: must be an object with settings and their values");
            return;
        }

        foreach (var member in settings.EnumerateObject())
        {
            if (!IsOurs(member.Name))
                faults.Add(
                    $"$.settings.{member.Name}: is unknown; settings begin with "
                    + string.Join(", ", Prefixes));
            else if (member.Value.ValueKind is JsonValueKind.String)
                _file[member.Name] = member.Value.GetString()!;
            else
                _file[member.Name] = member.Value.GetRawText();
        }
    }

    /// <summary>Every setting, by what it is about; each fault names where it was given.</summary>
    public ReadSettings Read(List<string> faults)
    {
        var capacity = Read(CapacityConfig.Read, faults);
        return new ReadSettings(
            Read(IdempotencyConfig.Read, faults),
            Read(RetryBudgetConfig.Read, faults),
            Read(BestEffortConfig.Read, faults),
            capacity,
            Read(AdaptiveRoutingConfig.Read, faults),
            Read(ResourceConfig.Read, faults),
            Read((given, found) => SloConfig.Read(given, found, capacity.HeartbeatInterval), faults))
        {
            Files = Read(FileConfig.Read, faults),
            Drain = Read(DrainConfig.Read, faults),
            Archive = Read(ArchiveConfig.Read, faults),
        };
    }

    private static bool IsOurs(string name) =>
        Array.Exists(Prefixes, prefix => name.StartsWith(prefix, StringComparison.Ordinal));

    private T Read<T>(
        Func<IEnumerable<GivenSetting>, ICollection<string>, T> read, List<string> faults)
    {
        var found = new List<string>();
        var config = read(
            _file.Concat(_environment).Select(setting => new GivenSetting(setting.Key, setting.Value)),
            found);
        faults.AddRange(found.Select(fault =>
            _environment.ContainsKey(fault[..fault.IndexOf(':', StringComparison.Ordinal)])
                ? $"environment: {fault}"
                : $"$.settings.{fault}"));
        return config;
    }
}
