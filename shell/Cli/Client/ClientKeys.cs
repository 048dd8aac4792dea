using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Shell.Io.Disk;
using Hyperscale.Det.Shell.Platform;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>Makes idempotency keys for this user's submissions. A small file stores the client's name and the
/// next sequence number. The number is stored as used before its key is sent.</summary>
/// <param name="directory">Created if it does not exist.</param>
internal sealed class ClientKeys(string directory)
{
    private const string First = "hyperscale client 1";
    private const string StateName = "client";

    private static readonly TimeSpan LockPatience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LockPause = TimeSpan.FromMilliseconds(10);

    private string StateFile => Path.Combine(directory, StateName);

    /// <summary>Keeps the file in the user's state directory.</summary>
    public static ClientKeys OfUser() => new(StateDirectory());

    /// <summary>A key that needs no file, because its client has a new name.</summary>
    public static IdempotencyKey OfNewClient() =>
        new IdempotencyKeyGenerator(NewClientId(), 0, Random()).Next();

    /// <summary>Where this user's commands keep what they must remember.</summary>
    public static string StateDirectory()
    {
        var state = Environment.GetEnvironmentVariable("XDG_STATE_HOME");
        if (string.IsNullOrEmpty(state) || !Path.IsPathRooted(state))
        {
            var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
            state = Path.Combine(home.Length == 0 ? Path.GetTempPath() : home, ".local", "state");
        }

        return Path.Combine(state, "hyperscale");
    }

    /// <summary>The key for a new submission. If the file cannot be used, the key has a new client name, and
    /// is still unique.</summary>
    /// <param name="note">Gets the reason why the file cannot be used.</param>
    public IdempotencyKey Next(Action<string> note)
    {
        try
        {
            Directory.CreateDirectory(directory);
            var path = Path.Combine(directory, "client.lock");
            var descriptor = Lock(path);
            try
            {
                return TakeNext();
            }
            finally
            {
                Os.Files.Unlock(descriptor, path);
            }
        }
        catch (Exception e) when (e is DiskFailureException or IOException or UnauthorizedAccessException)
        {
            note($"cannot save this client's name, so a new one is used for this job: {e.Message}");
            return OfNewClient();
        }
    }

    private IdempotencyKey TakeNext()
    {
        var (clientId, sequence) = Read() ?? (NewClientId(), 0);
        // The random part is new in every process. So no key is made twice, even if the file is lost.
        var keys = new IdempotencyKeyGenerator(clientId, sequence, Random());
        var key = keys.Next();
        Write(clientId, keys.NextSequence);
        return key;
    }

    private (string ClientId, long Sequence)? Read()
    {
        if (!File.Exists(StateFile)) return null;
        var lines = File.ReadAllLines(StateFile);
        if (lines is [First, var clientId, var digits]
            && IdempotencyKey.IsClientId(clientId)
            && long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence)
            && sequence < long.MaxValue)
            return (clientId, sequence);
        throw new IOException($"{StateFile} is damaged; delete it");
    }

    private void Write(string clientId, long next)
    {
        var text = string.Create(CultureInfo.InvariantCulture, $"{First}\n{clientId}\n{next}\n");
        DurableFile.Write(directory, StateName, Encoding.ASCII.GetBytes(text));
    }

    /// <summary>Waits for another process of this user to release the lock. It polls, because the system has
    /// no lock call with a timeout.</summary>
    private static int Lock(string path)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            if (Os.Files.TryLock(path) is { } descriptor) return descriptor;
            if (TimeProvider.System.GetElapsedTime(began) > LockPatience)
                throw new IOException($"another process has locked {path}");
            Thread.Sleep(LockPause);
        }
    }

    private static string NewClientId() =>
        string.Create(CultureInfo.InvariantCulture, $"cli-{Random():x16}");

    private static ulong Random() => BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
}
