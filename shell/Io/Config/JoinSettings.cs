using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Io.Config;

/// <summary>What the field <c>join</c> of a node file says about workers that join with a token.</summary>
/// <param name="Authority">The file with the certificate of the authority for workers.</param>
/// <param name="Key">The file with its key; empty on a manager.</param>
/// <param name="Tokens">The file with the join tokens; empty on a manager.</param>
/// <param name="ValidFor">How long the certificate of a joined worker is valid.</param>
/// <param name="WorkerFields">A JSON object with the fields that the gate passes on to workers.</param>
public sealed record JoinSettings(
    string Authority, string Key, string Tokens, TimeSpan ValidFor, string WorkerFields)
{
    private static readonly TimeSpan ValidForMin = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ValidForMax = TimeSpan.FromDays(365);

    /// <param name="node">The whole node file.</param>
    /// <param name="checkCommands">Takes the field <c>commands</c>, and reports its faults.</param>
    internal static JoinSettings Read(
        StrictObject fields, JsonElement node, NodeRole? role, string directory,
        Action<StrictObject> checkCommands)
    {
        var authority = PathOf("authority", "a PEM file's path such as workers.crt");
        if (role is not NodeRole.Gate) return new JoinSettings(authority, "", "", TimeSpan.Zero, "{}");
        checkCommands(fields);
        var passed = new JsonObject();
        Pass(node, "allowedTargets");
        Pass(node, "settings");
        Pass(node.GetProperty("join"), "commands");
        return new JoinSettings(
            authority, PathOf("key", "a PEM file's path such as workers.key"),
            PathOf("tokens", "a file's path such as join-tokens.json"),
            Time(fields, "validFor", ValidForMin, ValidForMax), passed.ToJsonString());

        string PathOf(string name, string needed) =>
            fields.Text(name, isRequired: true, needed) is { Length: > 0 } path
                ? Path.GetFullPath(path, directory)
                : "";

        void Pass(JsonElement from, string name)
        {
            if (from.TryGetProperty(name, out var value)) passed[name] = StrictObject.NodeOf(value);
        }
    }

    /// <summary>A duration; a day if the field is absent.</summary>
    internal static TimeSpan Time(StrictObject fields, string name, TimeSpan min, TimeSpan max)
    {
        var needed = $"a duration from {min.TotalSeconds:0}s to {max.TotalHours:0}h";
        var text = fields.Text(name, isRequired: false, needed);
        if (text.Length == 0) return TimeSpan.FromDays(1);
        var time = TimeSpan.FromMilliseconds(Duration.TryParse(text, out var given) ? given.Milliseconds : 0);
        if (time < min || time > max) fields.Fault(name, $"'{text}' is not allowed; use {needed}");
        return time;
    }
}
