using System.Collections.Frozen;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>The options of one curl command, or of its part between two <c>--next</c>.</summary>
/// <remarks>It remembers which options were asked for, so none is ignored without a note.</remarks>
internal sealed class CurlOptions
{
    private static readonly FrozenDictionary<char, string> Letters = Names("""
        a=append A=user-agent b=cookie B=use-ascii c=cookie-jar C=continue-at d=data D=dump-header e=referer
        E=cert f=fail F=form g=globoff G=get h=help H=header i=include I=head j=junk-session-cookies
        J=remote-header-name k=insecure K=config l=list-only L=location m=max-time M=manual n=netrc
        N=no-buffer o=output O=remote-name p=proxytunnel P=ftp-port q=disable Q=quote r=range R=remote-time
        s=silent S=show-error t=telnet-option T=upload-file u=user U=proxy-user v=verbose V=version
        w=write-out x=proxy X=request y=speed-time Y=speed-limit z=time-cond Z=parallel 0=http1.0 1=tlsv1
        2=sslv2 3=sslv3 4=ipv4 6=ipv6 #=progress-bar :=next
        """).ToFrozenDictionary(pair => pair[0], pair => pair[2..]);

    private static readonly FrozenSet<string> Valued = Names("""
        abstract-unix-socket alt-svc aws-sigv4 cacert capath cert cert-type ciphers config connect-timeout
        connect-to continue-at cookie cookie-jar create-file-mode crlfile curves data data-ascii data-binary
        data-raw data-urlencode delegation dns-interface dns-ipv4-addr dns-ipv6-addr dns-servers doh-url
        dump-header ech egd-file engine etag-compare etag-save expect100-timeout form form-string ftp-account
        ftp-alternative-to-user ftp-method ftp-port ftp-ssl-ccc-mode happy-eyeballs-timeout-ms
        haproxy-clientip header hostpubmd5 hostpubsha256 hsts interface ip-tos ipfs-gateway json
        keepalive-cnt keepalive-time key key-type knownhosts krb libcurl limit-rate local-port login-options
        mail-auth mail-from mail-rcpt max-filesize max-redirs max-time netrc-file noproxy oauth2-bearer
        output output-dir parallel-max parallel-max-host pass pinnedpubkey preproxy proto proto-default
        proto-redir proxy proxy-cacert proxy-capath proxy-cert proxy-cert-type proxy-ciphers proxy-crlfile
        proxy-header proxy-key proxy-key-type proxy-pass proxy-pinnedpubkey proxy-service-name
        proxy-tls13-ciphers proxy-tlsauthtype proxy-tlspassword proxy-tlsuser proxy-user proxy1.0 pubkey
        quote random-file range rate referer request request-target resolve retry retry-delay retry-max-time
        sasl-authzid service-name sigalgs socks4 socks4a socks5 socks5-gssapi-service socks5-hostname
        speed-limit speed-time ssl-sessions stderr telnet-option tftp-blksize time-cond tls-max tls13-ciphers
        tlsauthtype tlspassword tlsuser trace trace-ascii trace-config unix-socket upload-file upload-flags
        url url-query user user-agent variable vlan-priority write-out
        """).ToFrozenSet();

    // They cannot change a request.
    private static readonly FrozenSet<string> Quiet = Names("""
        basic buffer clobber connect-timeout create-dirs create-file-mode disable dump-header etag-save fail
        fail-early fail-with-body http1.1 include junk-session-cookies keepalive keepalive-cnt keepalive-time
        libcurl noproxy out-null output output-dir progress-bar progress-meter raw remote-header-name
        remote-name remote-name-all remote-time remove-on-error show-error show-headers silent stderr
        styled-output tcp-nodelay trace trace-ascii trace-config trace-ids trace-time verbose write-out xattr
        """).ToFrozenSet();

    // A flag that --no- turns off has no value, and one that is on has an empty one.
    private readonly List<(string Name, string? Value)> _given = [];
    private readonly HashSet<string> _asked = [];

    /// <summary>The options that can change a request and that nobody asked for.</summary>
    public IEnumerable<string> Unused =>
        from option in _given
        where !_asked.Contains(option.Name) && !Quiet.Contains(option.Name)
        select (option.Name.Length == 1 ? "-" : option.Value is null ? "--no-" : "--") + option.Name;

    /// <param name="words">What follows <c>curl</c>.</param>
    public static List<CurlOptions> Read(IEnumerable<string> words, ConvertedJob job)
    {
        List<CurlOptions> all = [new()];
        var rest = new Queue<string>(words);
        var hasOptions = true;
        while (rest.TryDequeue(out var word))
        {
            if (!hasOptions || word is not ['-', _, ..]) all[^1]._given.Add(("url", word));
            else if (word == "--") hasOptions = false;
            else if (word[1] != '-') Short(word).ForEach(option => Add(option.Name, option.Value));
            else if (word[2..].Split('=', 2) is [var name, var value]) Add(name, value);
            else Add(word[2..], null);
        }

        return all;

        void Add(string name, string? value)
        {
            var takesValue = Valued.Contains(name) || name.StartsWith("expand-", StringComparison.Ordinal);
            if (name == "next") all.Add(new CurlOptions());
            else if (!takesValue && name.StartsWith("no-", StringComparison.Ordinal))
                all[^1]._given.Add((name[3..], null));
            else if (!takesValue) all[^1]._given.Add((name, ""));
            else if (value is not null || rest.TryDequeue(out value)) all[^1]._given.Add((name, value));
            else job.Note($"left out --{name}, which needs a value");
        }
    }

    /// <summary>The options with one of these names, in their order.</summary>
    public List<(string Name, string Value)> All(params string[] names)
    {
        _asked.UnionWith(names);
        return [.. from option in _given
                   where option.Value is not null && names.Contains(option.Name)
                   select (option.Name, option.Value!)];
    }

    /// <summary>The value that counts; null if the option is not given.</summary>
    public string? Last(string name)
    {
        _asked.Add(name);
        return _given.FindLast(option => option.Name == name).Value;
    }

    public bool Has(string name) => Last(name) is not null;

    private static string[] Names(string text) =>
        text.Split([' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries);

    // Several letters can share a dash; the rest after one that takes a value is its value.
    private static List<(string Name, string? Value)> Short(string word)
    {
        var options = new List<(string, string?)>();
        for (var i = 1; i < word.Length; i++)
        {
            var name = Letters.GetValueOrDefault(word[i], $"{word[i]}");
            var isLast = Valued.Contains(name) && i + 1 < word.Length;
            options.Add((name, isLast ? word[(i + 1)..] : null));
            if (isLast) break;
        }

        return options;
    }
}
