using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Protocol;

namespace Hyperscale.Det.Shell.Cli.Bundles;

/// <summary>Finds the workers whose commands would run as the user who has the keys of a gate or manager.
/// </summary>
/// <remarks>The nodes of a host share a bundle, and so a user. Any script can read that user's files.
/// </remarks>
internal static class CommandsBesideKeys
{
    private const string Consent = "mayReadKeys";

    /// <summary>Takes the consent out of a worker's file, because only <c>setup</c> asks for it.</summary>
    /// <param name="drafts">All nodes of the cluster.</param>
    /// <returns>What is wrong; null if nothing is.</returns>
    public static string? Check(NodeDraft draft, JsonObject file, IReadOnlyList<NodeDraft> drafts)
    {
        (file["join"]?["commands"] as JsonObject)?.Remove(Consent);
        if (file["commands"] is not JsonObject commands) return null;

        commands.Remove(Consent, out var consent);
        if (consent is not null && consent.GetValueKind() is not (JsonValueKind.True or JsonValueKind.False))
            return $"{draft.Place}: commands.{Consent} is {consent.ToJsonString()}; use true or false";

        var runsNone = commands["allowed"] is JsonArray { Count: 0 };
        var hasOtherUser = commands["user"]?.ToString() is not (null or "root" or "0");
        if (runsNone || hasOtherUser || consent?.GetValue<bool>() == true) return null;

        var keyOwner = drafts.FirstOrDefault(node => node.Role != NodeRole.Worker && ShareHost(draft, node));
        return keyOwner is null
            ? null
            : $"{draft.Place}: commands of jobs would run as the user who has the keys of {keyOwner.Id}, so "
                + "every submitter could read them; add 'user: NAME' to commands, which must not be root, or "
                + $"give the worker its own host. If you trust all submitters, add '{Consent}: true' to "
                + "commands";
    }

    private static bool ShareHost(NodeDraft one, NodeDraft other) =>
        one.Address.Host == other.Address.Host || (one.Address.IsLoopback && other.Address.IsLoopback);
}
