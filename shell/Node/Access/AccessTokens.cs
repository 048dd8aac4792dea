using Hyperscale.Det.Shell.Io.Config;
using Hyperscale.Det.Shell.Io.Telemetry;

namespace Hyperscale.Det.Shell.Node.Access;

/// <summary>The tokens that a gate accepts: those of a file, which is read again when it has
/// changed.</summary>
/// <remarks>While the file is damaged or missing, the tokens that it had before stay valid.</remarks>
public sealed class AccessTokens
{
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    private readonly string _file;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly object _lock = new();
    private long _lookedAt;

    // As it was read last, usable or not; empty while the file cannot be read.
    private byte[] _seen;
    private IReadOnlyList<AccessToken> _tokens;

    private AccessTokens(string file, TimeProvider time, ILogger logger)
    {
        (_file, _time, _logger) = (file, time, logger);
        _lookedAt = time.GetTimestamp();
        _seen = TokensFile.ReadBytes(file);
        _tokens = TokensFile.Parse(_seen, file);
    }

    /// <exception cref="ConfigException">The file cannot be used.</exception>
    public static AccessTokens Open(string file, TimeProvider time, ILogger logger) =>
        new(file, time, logger);

    /// <summary>The token with this text; null if there is none.</summary>
    public AccessToken? Find(string text)
    {
        var hash = AccessToken.HashOf(text);
        AccessToken? found = null;
        // To the end: how long it takes tells nothing.
        foreach (var token in Current())
            if (token.Has(hash)) found = token;
        return found;
    }

    public bool HasName(string name) => Current().Any(token => token.Name == name);

    private IReadOnlyList<AccessToken> Current()
    {
        lock (_lock)
        {
            if (_time.GetElapsedTime(_lookedAt) < LookInterval) return _tokens;
            _lookedAt = _time.GetTimestamp();
            Look();
            return _tokens;
        }
    }

    private void Look()
    {
        byte[] bytes = [];
        try
        {
            bytes = TokensFile.ReadBytes(_file);
            if (bytes.AsSpan().SequenceEqual(_seen)) return;
            _tokens = TokensFile.Parse(bytes, _file);
            ShellLog.TokensRead(_logger, _file, _tokens.Count);
        }
        catch (ConfigException e)
        {
            if (bytes.Length > 0 || _seen.Length > 0)
                ShellLog.TokensUnusable(_logger, e.Message.ReplaceLineEndings("; "));
        }

        _seen = bytes;
    }
}
