using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Linux;

/// <summary>Finds the users of this host, and lets a process become one.</summary>
[SupportedOSPlatform("linux")]
internal static partial class NativeUsers
{
    private const int GroupsMax = 65_536;
    private const int NoNewPrivileges = 38;
    private const int Output = 1;
    private const int Errors = 2;

    /// <summary>Whether this is the user of this process, or root, who can become it.</summary>
    public static bool IsOwnOrRoot(uint? user) => user == 0 || user == GetOwnUser();

    /// <summary>Null if the host has no such user.</summary>
    public static unsafe ProcessUser? Find(string name)
    {
        var found = FindByName(name);
        if (found is null) return null;
        var (id, group) = (found->Id, found->Group);
        var home = Marshal.PtrToStringUTF8(found->Home) ?? "/";
        var groups = new uint[GroupsMax];
        var count = groups.Length;
        fixed (uint* start = groups)
            if (FindGroups(name, group, start, &count) < 0)
                throw new InvalidOperationException($"the user {name} is in over {GroupsMax} groups");
        return new ProcessUser(id, group, groups[..count], home);
    }

    /// <summary>Makes this process, with all its threads, one of the user. It and its children cannot become
    /// another user any more.</summary>
    public static unsafe void Become(ProcessUser user)
    {
        var (id, group) = (user.Id, user.Group);
        // Programs such as those that open /dev/stdout need to own these pipes.
        Check("fchown", ChangeOwnerOf(Output, id, group));
        Check("fchown", ChangeOwnerOf(Errors, id, group));
        uint[] groups = [.. user.Groups];
        fixed (uint* start = groups) Check("setgroups", SetGroups((nuint)groups.Length, start));
        Check("setresgid", SetGroup(group, group, group));
        Check("setresuid", SetUser(id, id, id));
        // The kernel takes them away by itself only from a process that was root.
        if (id != 0) Capabilities.DropAll();
        Check("prctl", ProcessControl(NoNewPrivileges, 1, 0, 0, 0));
    }

    /// <summary>Gives a file or directory to the user.</summary>
    public static void Own(ProcessUser user, string path) =>
        Check("lchown", ChangeOwner(path, user.Id, user.Group));

    private static void Check(string call, int result)
    {
        if (result != 0) throw NativeProcess.Failure(call, Marshal.GetLastPInvokeError());
    }

    [LibraryImport("libc", EntryPoint = "geteuid")]
    private static partial uint GetOwnUser();

    [LibraryImport("libc", EntryPoint = "getpwnam", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial Entry* FindByName(string name);

    [LibraryImport("libc", EntryPoint = "getgrouplist", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int FindGroups(string name, uint group, uint* groups, int* count);

    [LibraryImport("libc", EntryPoint = "setgroups", SetLastError = true)]
    private static unsafe partial int SetGroups(nuint count, uint* groups);

    [LibraryImport("libc", EntryPoint = "setresgid", SetLastError = true)]
    private static partial int SetGroup(uint real, uint effective, uint saved);

    [LibraryImport("libc", EntryPoint = "setresuid", SetLastError = true)]
    private static partial int SetUser(uint real, uint effective, uint saved);

    [LibraryImport("libc", EntryPoint = "fchown", SetLastError = true)]
    private static partial int ChangeOwnerOf(int descriptor, uint user, uint group);

    [LibraryImport(
        "libc", EntryPoint = "lchown", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int ChangeOwner(string path, uint user, uint group);

    [LibraryImport("libc", EntryPoint = "prctl", SetLastError = true)]
    private static partial int ProcessControl(
        int option, nuint value, nuint third, nuint fourth, nuint fifth);

    /// <summary>The system's <c>struct passwd</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct Entry
    {
        public nint Name;
        public nint Password;
        public uint Id;
        public uint Group;
        public nint Description;
        public nint Home;
        public nint Shell;
    }
}
