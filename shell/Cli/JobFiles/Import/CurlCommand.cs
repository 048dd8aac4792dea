using System.Globalization;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Kernel.Declarations;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import;

/// <summary>Converts a curl command into steps that send what curl sends.</summary>
internal sealed class CurlCommand
{
    private static readonly string[] OtherLogins =
        ["digest", "ntlm", "ntlm-wb", "negotiate", "anyauth", "aws-sigv4"];

    private readonly CurlOptions _options;
    private readonly ConvertedJob _job;
    private readonly CurlData _data;
    private readonly CurlHeaders _headers;
    private readonly List<(string Name, string Value)> _fields;
    private readonly List<(string Name, string Value)> _parts;
    private readonly bool _isInUrl;

    private CurlCommand(CurlOptions options, ShellCommand command, ConvertedJob job)
    {
        (_options, _job, _data) = (options, job, new CurlData(command, job));
        _headers = new CurlHeaders(options, _data, job);
        (_fields, _parts) = (options.All(CurlData.Options), options.All("form", "form-string"));
        _isInUrl = options.Has("get");
    }

    public static bool Is(string word) => JobFolder.BaseName(word).ToUpperInvariant() is "CURL" or "CURL.EXE";

    /// <summary>Converts the curl commands, and names the others.</summary>
    public static void Convert(IEnumerable<ShellCommand> commands, ConvertedJob job)
    {
        var jars = new HashSet<string>();
        foreach (var command in commands)
        {
            if (!Is(command.Words[0]))
            {
                var hint = command.Words[0].StartsWith("Invoke-", StringComparison.OrdinalIgnoreCase)
                    ? "; in the browser, choose Copy as cURL"
                    : "";
                var shown = RawText.Shown(string.Join(' ', command.Words));
                job.Note($"left out '{shown}', which is not a curl command{hint}");
                continue;
            }

            // Manuals write <id> for a value, which the shell cuts out of the command.
            if (command.InputFile is { } file && !command.Words.Exists(CurlData.NamesInput))
                job.Note($"left out <{RawText.Shown(file)}, which the shell takes for a file to read");
            foreach (var options in CurlOptions.Read(command.Words.Skip(1), job))
                new CurlCommand(options, command, job).AddSteps(jars);
        }
    }

    private void AddSteps(HashSet<string> jars)
    {
        var (urls, uploads, before) = (_options.All("url"), _options.All("upload-file"), _job.StepCount);
        var bodies = new[] { _isInUrl ? 0 : _fields.Count, _parts.Count, uploads.Count }.Count(n => n > 0);
        if (urls.Count == 0) _job.NoteLoss("left out a curl command without a URL");
        else if (bodies + (_options.Has("head") ? 1 : 0) > 1)
            _job.NoteLoss("left out a command that curl refuses: use only one of -d, -F, -T and -I");
        else
        {
            var isLiteral = _options.Has("globoff");
            List<string> Expand(string text) => isLiteral ? [text] : CurlGlob.Expand(text, _job);
            // Each URL has its own upload.
            for (var i = 0; i < urls.Count; i++)
                foreach (var upload in Expand(i < uploads.Count ? uploads[i].Value : ""))
                    foreach (var url in Expand(urls[i].Value)) AddStep(url, upload, isAlone: urls.Count == 1);
        }

        if (_job.StepCount == before) return;
        TellOfCookies(jars);
        foreach (var option in _options.Unused)
            _job.Note($"left out {RawText.Shown(option)}, which a job file does not have");
    }

    private void AddStep(string written, string upload, bool isAlone)
    {
        var hasScheme = written.Split('?')[0].Contains("://", StringComparison.Ordinal);
        var whole = hasScheme ? written : $"{_options.Last("proto-default") ?? "http"}://{written}";
        if (RecordedUrl.Parse(whole) is not { IsHttp: true } url)
        {
            _job.NoteLoss($"left out {RawText.Shown(written)}, which is not an http or https URL");
            return;
        }

        if (!hasScheme && !isAlone)
            _job.Note($"curl takes '{RawText.Shown(written)}' for a URL, and so does the job; if it is not "
                + "one, correct the quotes of the command");
        var request = RequestOf(WithQuery(url with { Path = PathOf(url, upload) }), upload);
        var auth = Auth(request);
        var step = RequestParts.StepOf(request, _job);
        if (auth is not null) step["auth"] = auth;
        AddLimits(step, request);
        _job.Connect(Connection(url));
        _job.Add(step);
    }

    private string PathOf(RecordedUrl url, string upload)
    {
        var segments = new List<string>();
        var (written, isAsIs) = (url.Path[1..].Split('/'), _options.Has("path-as-is"));
        foreach (var segment in written)
        {
            if (isAsIs || segment is not ("." or "..")) segments.Add(segment);
            else if (segment == ".." && segments.Count > 0) segments.RemoveAt(segments.Count - 1);
        }

        if (!isAsIs && written[^1] is "." or "..") segments.Add("");
        if (segments[^1] == "" && upload is not ("" or "-"))
            segments[^1] = RawText.Encoded(
                JobFolder.BaseName(upload), c => char.IsAsciiLetterOrDigit(c) || "-._~".Contains(c));
        // Curl encodes what is not ASCII in the path, but not in the query.
        return RawText.Encoded($"/{string.Join('/', segments)}", _ => true);
    }

    private RecordedUrl WithQuery(RecordedUrl url)
    {
        var fields = _options.All("url-query");
        if (_isInUrl && _fields.Count > 0)
        {
            if (fields.Count > 0) _job.Note("curl ignores --url-query beside -G, and so does the job");
            fields = _fields;
        }

        if (_data.Joined(fields).Split('#')[0] is not "" and var more)
            url = url with { Query = $"{url.Query}{(url.Query is [.., not '&'] ? "&" : "")}{more}" };
        if (_options.Last("request-target") is not { } target) return url;
        if (target is ['/', ..]) return url with { Path = target, Query = null };
        _job.Note("left out --request-target, because a job can only ask for a path");
        return url;
    }

    private RecordedRequest RequestOf(RecordedUrl url, string upload)
    {
        var hasFields = _fields.Count > 0 && !_isInUrl;
        var usual = _options.Has("head") ? "HEAD"
            : upload != "" ? "PUT" : hasFields || _parts.Count > 0 ? "POST" : "GET";
        var request = new RecordedRequest(_options.Last("request") ?? usual, url);
        if (upload != "" && (request.BodyFile = _data.PathOf(upload)) is null)
            request.Body = _data.Read(upload);
        if (hasFields && (request.BodyFile = _data.WholeFile(_fields)) is null)
            request.Body = _data.Joined(_fields);
        if (_parts.Count > 0)
            request.Parts = [.. _parts
                .Select(part => CurlPart.Read(part.Value, part.Name == "form-string", _data, _job))
                .OfType<RecordedPart>()];
        _headers.AddTo(request, hasFields ? RequestBodies.Form : null);
        var length = request.HasBody && request.Body is null ? null : $"{RawText.Bytes(request.Body).Length}";
        if (request.Header("Content-Length") is { } given && given != length)
            _job.Note($"{request}: left out Content-Length: {given}; the job sends the body's own length");
        foreach (var part in MultipartBodies.Read(request.Body ?? "", request.Header("Content-Type")))
            if (part.Path is not null)
                _job.Note($"{request}: the file {part.Path} is empty in the command, as browsers copy it; "
                    + "to send the file, use multipart in place of body");
        return request;
    }

    /// <summary>The field <c>auth</c>; null without a login, or if the request has it as a header.</summary>
    private JsonObject? Auth(RecordedRequest request)
    {
        var (user, token) = (_options.Last("user"), _options.Last("oauth2-bearer"));
        var secret = token ?? user ?? (request.Url.User is { } inUrl ? Uri.UnescapeDataString(inUrl) : null);
        if (Array.Find(OtherLogins, _options.Has) is { } other)
        {
            _job.Note($"left out the login with --{other}; a job can log in with basic or bearer in auth");
            return null;
        }

        if (secret is null || _headers.Names("Authorization")) return null;
        if (token is null && !secret.Contains(':', StringComparison.Ordinal))
        {
            if (user is not null) _job.Note($"curl would ask for the password of {user}; write it into auth");
            secret += ":";
        }

        if (RawText.IsText(secret))
            return new JsonObject { [token is null ? "basic" : "bearer"] = RequestParts.Literal(secret) };
        var basic = System.Convert.ToBase64String(RawText.Bytes(secret));
        request.Headers.Add(("Authorization", token is null ? $"Basic {basic}" : $"Bearer {token}"));
        return null;
    }

    private void AddLimits(JsonObject step, RecordedRequest request)
    {
        var most = Number("max-redirs");
        if (FollowsRedirects())
        {
            step["redirects"] =
                most is >= 0 and < FieldLimits.RedirectsMax ? (int)most : FieldLimits.RedirectsMax;
            if (_options.Has("location-trusted"))
                _job.Note("left out --location-trusted; the job sends no credentials to another host");
            if (_options.Has("request") && (request.HasBody || request.Method is not ("GET" or "HEAD")))
                _job.Note("after a redirect, curl keeps the method of -X; the job chooses method and body as "
                    + "a browser does");
            if (_headers.Names("Content-Type") || _options.Has("json"))
                _job.Note("if a redirect drops the body, the job drops Content-Type too; curl keeps it");
        }

        if (Number("max-time") is > 0 and var seconds)
            step["timeout"] = Duration.FromMilliseconds(
                (long)Math.Ceiling(Math.Min(seconds, JobLimits.RequestTimeoutSecondsMax) * 1000)).ToString();
        else _job.HasNewTimeout = true;
    }

    private bool FollowsRedirects() =>
        _options.Has("location") | _options.Has("location-trusted") | _options.Has("follow");

    private decimal? Number(string option)
    {
        if (_options.Last(option) is not { } text) return null;
        if (decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number))
            return number;
        _job.Note($"left out --{option} {RawText.Shown(text)}, which is not a number");
        return null;
    }

    private JsonObject Connection(RecordedUrl url)
    {
        var (settings, tls) = (new JsonObject(), new JsonObject());
        if (_options.Has("http2-prior-knowledge") || (url.Server.Scheme == "https" && _options.Has("http2")))
            settings["version"] = "2";
        else if (_options.Has("http2"))
            _job.Note("left out --http2, because a job does not upgrade a connection; if the server speaks "
                + "HTTP/2 without TLS, set version: \"2\" in http");
        if (_options.Has("insecure")) tls["unchecked"] = true;
        else if (_options.Last("cacert") is { } trusted) tls["ca"] = _job.Use(trusted);
        if (_options.Last("cert") is { } certificate)
        {
            // The colon of a drive begins no password.
            if (certificate.Length > 2 && certificate.IndexOf(':', 2) is >= 0 and var password)
            {
                certificate = certificate[..password];
                _job.Note("left out the password of --cert; the job needs PEM files without one");
            }

            tls["certificate"] = _job.Use(certificate);
            tls["key"] = _job.Use(_options.Last("key") ?? certificate);
        }

        if (tls.Count > 0) settings["tls"] = tls;
        if (Proxy() is { } proxy) settings["proxy"] = proxy;
        return settings;
    }

    private string? Proxy()
    {
        if (_options.Last("proxy") is not { Length: > 0 } written) return null;
        var parts = written.Split("://", 2);
        if (parts is [var scheme, _] && !RecordedRequest.Is(scheme, "http"))
        {
            _job.Note($"left out --proxy, because a job can only use an http proxy, not {scheme}");
            return null;
        }

        if (_options.Has("noproxy")) _job.Note("left out --noproxy; all requests of the job use the proxy");
        var end = parts[^1].LastIndexOf('@');
        var login = end >= 0 ? parts[^1][..end] : _options.Last("proxy-user");
        var address = parts[^1][(end + 1)..].Split('/')[0];
        // This is the port that curl takes.
        if (address.LastIndexOf(':') <= address.LastIndexOf(']')) address += ":1080";
        return RequestParts.Literal(RawText.Mended($"http://{login}{(login is null ? "" : "@")}{address}"));
    }

    /// <param name="jars">The files that earlier commands wrote cookies to; the job has those.</param>
    private void TellOfCookies(HashSet<string> jars)
    {
        var files = _options.All("cookie").Select(option => option.Value)
            .Where(value => !CurlHeaders.IsCookie(value)).ToList();
        foreach (var file in files.Where(file => file != "" && !jars.Contains(file)))
            _job.Note($"left out the cookies in the file {file}; write them into the header Cookie");
        if (_options.Last("cookie-jar") is { } jar) jars.Add(jar);
        else if (files.Count == 0 && (_job.StepCount > 1 || FollowsRedirects()))
            _job.Note("unlike curl, the job sends back the cookies that responses set");
    }
}
