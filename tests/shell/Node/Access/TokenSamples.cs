using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Tests.Shell.Cli;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Hyperscale.Det.Tests.Shell.Node.Access;

/// <summary>A file with tokens in a directory of its own.</summary>
internal sealed class TokenSamples : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("hyperscale-tokens-");

    public string File => Path.Combine(_directory.FullName, "tokens.json");

    public ManualTime Time { get; } = new(DateTimeOffset.UnixEpoch);

    /// <summary>A token whose text is its name.</summary>
    public static AccessToken Named(string name, AccessRole role) =>
        new(name, role, AccessToken.HashOf(name));

    /// <summary>Writes one token for each role, named like the role.</summary>
    public AccessTokens OfEachRole(ILogger? logger = null)
    {
        Write([.. Enum.GetValues<AccessRole>().Select(role => Named(AccessRoles.Word(role), role))]);
        return Open(logger);
    }

    public void Write(params AccessToken[] tokens) => TokensFile.Write(File, tokens);

    public AccessTokens Open(ILogger? logger = null) =>
        AccessTokens.Open(File, Time, logger ?? NullLogger.Instance);

    public void Dispose() => _directory.Delete(recursive: true);
}
