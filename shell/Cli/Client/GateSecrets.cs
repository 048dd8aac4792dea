using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Io.Security;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <summary>The secrets of this user's gates of <c>run</c> and <c>dev</c>, on a system that cannot name the
/// user of a connection.</summary>
/// <remarks>Each gate has a new secret, and only its exact address gets it. So a server that takes the port
/// later learns nothing of use.</remarks>
internal sealed class GateSecrets(string folder)
{
    public static GateSecrets OfUser() => new(Path.Combine(ClientKeys.StateDirectory(), "gates"));

    /// <exception cref="CliException">The file cannot be written.</exception>
    public void Keep(Uri gate, string secret)
    {
        try
        {
            SecretFile.Write(PathOf(gate), secret, isSecret: true, mayReplace: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(
                ExitCode.Usage,
                $"cannot save the gate's token: {e.Message} Set XDG_STATE_HOME to a folder of this user");
        }
    }

    /// <summary>Null for a gate that this user does not run.</summary>
    public string? Find(Uri gate) => File.Exists(PathOf(gate)) ? File.ReadAllText(PathOf(gate)).Trim() : null;

    public void Forget(Uri gate) => SecretFile.Delete(PathOf(gate));

    // Windows allows no colon in a name.
    private string PathOf(Uri gate) => Path.Combine(folder, $"{gate.Host}-{gate.Port}".Replace(':', '_'));
}
