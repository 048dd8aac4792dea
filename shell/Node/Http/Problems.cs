using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>All errors of the API. Programs may rely on the type; title and detail are for people.</summary>
internal static class Problems
{
    public const string TypePrefix = "urn:hyperscale:problem:";

    public static ProblemJson UnknownPath(string path, IReadOnlyList<string> known) => Of(
        "unknown-path", StatusCodes.Status404NotFound, "Unknown path",
        $"this API has no path '{Short(path)}'; use one of those in 'allowed'")
        with
    { Allowed = known };

    public static ProblemJson WrongMethod(string method, string path, IReadOnlyList<string> allowed) => Of(
        "wrong-method", StatusCodes.Status405MethodNotAllowed, "Method not allowed here",
        $"'{Short(path)}' does not support {Short(method)}; use {string.Join(", ", allowed)}")
        with
    { Allowed = allowed };

    public static ProblemJson ForeignHost(string host) => Of(
        "foreign-host", StatusCodes.Status421MisdirectedRequest, "Host header not allowed",
        $"the Host header is '{Short(host)}'; on this address use 'localhost' or an IP address");

    public static ProblemJson NeedsHttps() => Of(
        "needs-https", StatusCodes.Status400BadRequest, "This address speaks HTTPS",
        "this gate speaks HTTPS, not HTTP; use a URL that begins with https://");

    public static ProblemJson TokenNeeded() => Of(
        "token-needed", StatusCodes.Status401Unauthorized, "This gate needs a token",
        "send your token as 'Authorization: Bearer TOKEN'; the command hyperscale takes it from the "
        + "variable HYPERSCALE_TOKEN");

    public static ProblemJson TokenUnknown() => Of(
        "token-unknown", StatusCodes.Status401Unauthorized, "This token is not valid",
        "the gate does not know this token; check that it is complete, or ask the operator for a new one");

    public static ProblemJson OtherUser() => Of(
        "other-user", StatusCodes.Status403Forbidden, "This node serves only its own user",
        "a node without tokens serves only the user who runs it, on its own host; ask as that user, or let "
        + "its operator add tokens");

    public static ProblemJson OwnSecretNeeded() => TokenNeeded() with
    {
        Detail = "this gate serves only the user who runs it; send the token that it has printed as "
            + "'Authorization: Bearer TOKEN', or use the command hyperscale with the printed URL",
    };

    public static ProblemJson RoleNeeded(string needed, string name, string role) => Of(
        "role-needed", StatusCodes.Status403Forbidden, "This token may not do that",
        $"this needs a token with the role {needed}; '{name}' has the role {role}");

    public static ProblemJson NotOwner(string name) => Of(
        "not-owner", StatusCodes.Status403Forbidden, "This token may cancel only its own jobs",
        $"'{name}' may cancel only its own jobs; give the id of one, or --owner {name} (?owner={name})");

    public static ProblemJson TooManySubmissions(string name, int most, Duration wait) => Of(
        "too-many-submissions", StatusCodes.Status429TooManyRequests, "Too many submissions",
        $"'{name}' may submit {most} {(most == 1 ? "job" : "jobs")} a minute at this gate; try again "
        + $"in {WholeSeconds(wait)} s");

    public static ProblemJson TooManyOpenJobs(string name, int most) => Of(
        "too-many-open-jobs", StatusCodes.Status429TooManyRequests, "Too many open jobs",
        $"'{name}' has {most} open {(most == 1 ? "job" : "jobs")} at this gate, the most that its token "
        + "allows; wait until one ends, or cancel one");

    public static ProblemJson BadJobId(string text) => Of(
        "bad-job-id", StatusCodes.Status400BadRequest, "Not a job id",
        $"'{Short(text)}' is not a job id; use one such as 012-0000000042");

    public static ProblemJson BadQuery(string name, string fault) => Of(
        "bad-query", StatusCodes.Status400BadRequest, "Wrong query parameter", $"{Short(name)} {fault}")
        with
    { Faults = [new FaultJson($"?{Short(name)}", fault)] };

    public static ProblemJson UnsupportedMedia(string detail) => Of(
        "unsupported-media-type", StatusCodes.Status415UnsupportedMediaType, "The job file must be JSON",
        detail);

    public static ProblemJson TooLarge(int bytesMax) => Of(
        "too-large", StatusCodes.Status413PayloadTooLarge, "The job file is too large",
        string.Create(CultureInfo.InvariantCulture, $"a job file may have at most {bytesMax} bytes"));

    public static ProblemJson BadSha256(string text) => Of(
        "bad-sha256", StatusCodes.Status400BadRequest, "Not a SHA-256",
        $"'{Short(text)}' is not a SHA-256; use the 64 hexadecimal digits that sha256sum prints");

    public static ProblemJson WrongSha256(string expected, string found) => Of(
        "wrong-sha256", StatusCodes.Status422UnprocessableEntity, "The file has another SHA-256",
        $"the body has the SHA-256 {found}, not {expected}; send it to /v1/files/{found}");

    public static ProblemJson FileTooLarge() => Of(
        "too-large", StatusCodes.Status413PayloadTooLarge, "The file is too large",
        string.Create(
            CultureInfo.InvariantCulture, $"a file of a job may have at most {FileLimits.BytesMax} bytes"));

    public static ProblemJson FileNotFound(string sha256) => Of(
        "file-not-found", StatusCodes.Status404NotFound, "File not found",
        $"the gates do not have the file {sha256}; send it with PUT /v1/files/{sha256}");

    public static ProblemJson MalformedJob(IReadOnlyList<JobFault> faults) => Of(
        "malformed-json", StatusCodes.Status400BadRequest, "The job file is not valid JSON",
        "the body must be one JSON object; 'faults' shows where the error is")
        with
    { Faults = Json(faults) };

    public static ProblemJson InvalidJob(IReadOnlyList<JobFault> faults) => Of(
        "invalid-job", StatusCodes.Status422UnprocessableEntity, "The job file has errors",
        $"the job file has {(faults.Count == 1 ? "1 error" : $"{faults.Count} errors")}; see 'faults'")
        with
    { Faults = Json(faults) };

    public static ProblemJson JobNotFound(JobId job) => Of(
        "job-not-found", StatusCodes.Status404NotFound, "Job not found",
        $"there is no job {job}; it may have ended so long ago that it was deleted");

    public static ProblemJson Unavailable(string reason) => Of(
        "unavailable", StatusCodes.Status503ServiceUnavailable, "Temporarily not possible",
        $"{reason}; nothing was changed, so try again later");

    public static ProblemJson NotReady(string reason) => Of(
        "not-ready", StatusCodes.Status503ServiceUnavailable, "This gate is not ready", reason);

    public static ProblemJson SubmissionUnknown(string reason) => Of(
        "outcome-unknown", StatusCodes.Status504GatewayTimeout, "The job may or may not have been accepted",
        $"{reason}; look for the job in GET /v1/jobs before you submit it again");

    public static ProblemJson KeyedSubmissionUnknown(string reason) => Of(
        "outcome-unknown", StatusCodes.Status504GatewayTimeout, "The job may or may not have been accepted",
        $"{reason}; submit it again with the same Idempotency-Key, which does not start a second job");

    public static ProblemJson BadKey(string fault) => Of(
        "bad-idempotency-key", StatusCodes.Status400BadRequest, "Bad Idempotency-Key header",
        $"the Idempotency-Key header {fault}");

    public static ProblemJson BadHeader(string name, string fault) => Of(
        "bad-header", StatusCodes.Status400BadRequest, "Wrong header", $"the {name} header {fault}");

    public static ProblemJson SubmissionPending() => Of(
        "submission-pending", StatusCodes.Status409Conflict, "The first submission is still in progress",
        "a submission with this Idempotency-Key has no response yet; wait as long as Retry-After says, then "
        + "submit it again with the same key, which does not start a second job");

    public static ProblemJson KeyReused(ClientResponse.KeyReused reused) => Of(
        "idempotency-key-reused", StatusCodes.Status422UnprocessableEntity,
        "This Idempotency-Key was used for another job",
        $"the key belongs to a job file with fingerprint {reused.Stored}"
        + $"{(reused.Job is { } job ? $" (job {job})" : "")}, but this one has {reused.Given}; nothing was "
        + "changed; use a new key for a new job");

    public static ProblemJson KeyExpired(JobId? job) => Of(
        "idempotency-key-expired", StatusCodes.Status410Gone, "This Idempotency-Key has expired",
        $"the key was used for {(job is { } known ? $"job {known}" : "an earlier job")}; that job has ended, "
        + "and the key has expired; nothing was changed; use a new key for a new job");

    public static ProblemJson Rejected(ClientResponse.Rejected rejected) => Of(
        "rejected", StatusCodes.Status422UnprocessableEntity, "The job was rejected",
        rejected.WasDuplicate
            ? $"an earlier submission with this Idempotency-Key was rejected: {rejected.Reason}"
            : rejected.Reason);

    public static ProblemJson CancellationUnknown(string reason) => Of(
        "outcome-unknown", StatusCodes.Status504GatewayTimeout,
        "The job may or may not have been cancelled",
        $"{reason}; cancel it again to be sure");

    public static ProblemJson Unanswered(string reason) => Of(
        "unanswered", StatusCodes.Status504GatewayTimeout, "No answer in time",
        $"{reason}; try again");

    public static ProblemJson Internal() => Of(
        "internal", StatusCodes.Status500InternalServerError, "Internal error of the gate",
        "the request failed because of an error in the gate; see the gate's log");

    /// <summary>An error that the web server found before the request reached a route.</summary>
    public static ProblemJson Http(int status, string detail) =>
        Of("bad-request", status, "Malformed HTTP request", detail);

    /// <summary>Writes the error; the response must not have started.</summary>
    public static Task WriteAsync(HttpContext context, ProblemJson problem, Duration? retryAfter = null)
    {
        RequestAccess.Tell(context, problem);
        context.Response.StatusCode = problem.Status;
        context.Response.ContentType = ProblemJson.ContentType;
        if (retryAfter is { } wait) context.Response.Headers.RetryAfter = WholeSeconds(wait);
        return ShortResponse.WriteAsync(context, problem, ApiJson.Compact.ProblemJson);
    }

    /// <summary>Writes an answer of the gate that is not what was asked for.</summary>
    /// <param name="unknown">What an unknown outcome means for this request.</param>
    public static Task WriteAsync(
        HttpContext context, ClientResponse answer, Func<string, ProblemJson> unknown) => answer switch
        {
            ClientResponse.Invalid invalid => WriteAsync(context, InvalidJob(invalid.Faults)),
            ClientResponse.NotFound missing => WriteAsync(context, JobNotFound(missing.Job)),
            ClientResponse.NotOwner refused => WriteAsync(context, NotOwner(refused.Name)),
            ClientResponse.Unavailable later =>
                WriteAsync(context, Unavailable(later.Reason), later.RetryAfter),
            ClientResponse.Pending pending => WriteAsync(context, SubmissionPending(), pending.RetryAfter),
            ClientResponse.KeyReused reused => WriteAsync(context, KeyReused(reused)),
            ClientResponse.KeyExpired expired => WriteAsync(context, KeyExpired(expired.Job)),
            ClientResponse.Rejected rejected => WriteAsync(context, Rejected(rejected)),
            ClientResponse.OutcomeUnknown lost => WriteAsync(context, unknown(lost.Reason)),
            _ => throw new UnreachableException($"unhandled {answer}"),
        };

    private static ProblemJson Of(string type, int status, string title, string detail) =>
        new(TypePrefix + type, title, status, detail);

    private static List<FaultJson> Json(IReadOnlyList<JobFault> faults) =>
        [.. faults.Select(fault => new FaultJson(fault.Path, fault.Message))];

    // Limits how much of the client's own text an answer repeats.
    private static string Short(string text) => text.Length <= 100 ? text : $"{text[..100]}...";

    private static string WholeSeconds(Duration wait) =>
        Math.Max(1, (wait.Milliseconds + 999) / 1000).ToString(CultureInfo.InvariantCulture);
}
