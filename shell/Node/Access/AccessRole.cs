namespace Hyperscale.Det.Shell.Node.Access;

/// <summary>What the owner of a token may do. Each role may also do what those before it may.</summary>
public enum AccessRole : byte
{
    /// <summary>See everything.</summary>
    Read,

    /// <summary>Also submit and cancel jobs, and send their files.</summary>
    Submit,

    /// <summary>Everything.</summary>
    Operate,
}

internal static class AccessRoles
{
    public const string Grammar = "read, submit or operate";

    public static string Word(AccessRole role) => role switch
    {
        AccessRole.Read => "read",
        AccessRole.Submit => "submit",
        AccessRole.Operate => "operate",
        _ => throw new System.Diagnostics.UnreachableException($"unhandled {role}"),
    };

    /// <summary>Null for a word that is no role.</summary>
    public static AccessRole? Of(string word) =>
        Enum.GetValues<AccessRole>().Where(role => Word(role) == word).Cast<AccessRole?>().FirstOrDefault();
}
