using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Decisions.IdempotentSubmissions;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Protocol;
using Hyperscale.Det.Results;
using Hyperscale.Det.Shell.Load.Generator.Queries;
using Hyperscale.Det.Shell.Node.Access;
using Hyperscale.Det.Shell.Node.Json;
using Microsoft.Net.Http.Headers;

namespace Hyperscale.Det.Shell.Node.Http;

/// <summary>Submitting, reading, following and cancelling jobs.</summary>
/// <param name="stopping">Ends the event streams.</param>
internal sealed class JobEndpoints(
    GateCalls gate, ApiOptions options, ApiMetrics metrics, CancellationToken stopping)
{
    private const int LimitDefault = 50;
    private const int LimitMax = 1000;

    private static readonly ApiBody JobFile =
        new("application/json", "A job file. 'hyperscale schema' prints its JSON Schema");

    private readonly JsonResponse _json = new(options.ReadWithin);
    private readonly TokenQuotas _quotas = new(gate, options.Time);
    private readonly GateRemarks _remarks = new(options.TestTarget);
    private readonly LiveReports _liveReports = new(options.Time);
    private readonly RequestBody _body = new(options.BodyBytesMax, options.BodyBytesTotalMax);

    public IReadOnlyList<ApiRoute> Routes =>
    [
        new("submitJob", "POST", "/v1/jobs", "submit a job file; ?target=URL replaces ${TARGET}; "
            + "submitting again with the same Idempotency-Key returns the same job", SubmitAsync)
        {
            Query = [new("target")],
            Headers =
            [
                new(SubmissionKey.Header), new(SubmissionMarks.SubmitterHeader),
                new(SubmissionMarks.BaselineHeader),
            ],
            Takes = JobFile,
            Gives = ApiJson.Compact.AcceptedJson,
            Statuses = [StatusCodes.Status202Accepted],
            Needs = AccessRole.Submit,
            Change = "submit",
        },
        new("routeJob", "POST", "/v1/routing", "where this job file would run, and why; it submits nothing",
            RouteAsync)
        {
            Query = [new("target")],
            Takes = JobFile,
            Gives = ApiJson.Compact.RoutingJson,
            Needs = AccessRole.Read,
            Change = null,
        },
        new("listJobs", "GET", "/v1/jobs", "list jobs, newest first; ?limit=50, at most 1000; ?name=, "
            + "?state= and ?owner= filter them", ListAsync)
        {
            Query = [new("limit", "integer"), new("name"), new("state"), new("owner")],
            Gives = ApiJson.Compact.JobListJson,
        },
        .. RoutesOfOneJob,
    ];

    private IReadOnlyList<ApiRoute> RoutesOfOneJob =>
    [
        new("getJob", "GET", "/v1/jobs/{id}", "a job's status and, after its end, its report", GetAsync)
        {
            Gives = ApiJson.Compact.StatusJson,
        },
        new("explainJob", "GET", "/v1/jobs/{id}/explain", "what a job waits for, and its retry budget",
            ExplainAsync)
        {
            Gives = ApiJson.Compact.ExplanationJson,
        },
        new("getJobSeries", "GET", "/v1/jobs/{id}/series",
            "a job's counters and histograms, as dashboards get them", SeriesAsync)
        {
            Gives = ApiJson.Compact.SeriesJson,
        },
        new("followJob", "GET", "/v1/jobs/{id}/events", "follow a job until it ends, with server-sent "
            + "events; ?report=true adds the merged numbers so far", FollowAsync)
        {
            Query = [new("report", "boolean")],
            Headers = [new(JobEvents.LastIdHeader)],
            Gives = new("text/event-stream", "An event 'status' has a Status, and 'problem' a Problem"),
            Statuses = [StatusCodes.Status200OK, StatusCodes.Status204NoContent],
        },
        new("cancelJob", "DELETE", "/v1/jobs/{id}", "cancel a job", CancelAsync)
        {
            Gives = ApiJson.Compact.StatusJson,
            Statuses = [StatusCodes.Status200OK, StatusCodes.Status202Accepted],
            Needs = AccessRole.Submit,
            Change = "cancel",
        },
        new("resumeJob", "DELETE", "/v1/jobs/{id}/hold", "let a job run that is held after a restore",
            ResumeAsync)
        {
            Gives = ApiJson.Compact.StatusJson,
            Change = "resume",
        },
    ];

    private async Task SubmitAsync(HttpContext context)
    {
        var key = SubmissionKey.Read(context.Request, out var keyFault);
        var marks = SubmissionMarks.Read(context.Request, out var markFault);
        if ((SubmissionFault(context.Request) ?? keyFault ?? markFault) is { } fault)
        {
            await Problems.WriteAsync(context, fault);
            return;
        }

        var caller = RequestAccess.CallerOf(context);
        var hasRoom = gate.HasRoomToSubmit;
        if (hasRoom && _quotas.CountOrWait(caller, key) is { } wait)
        {
            await Problems.WriteAsync(
                context,
                Problems.TooManySubmissions(caller!.Name, caller.JobsPerMinute!.Value, wait),
                wait);
            return;
        }

        await TellAsync(context, hasRoom
            ? await UseJobAsync(context, (spec, notes) => SubmitAsync(context, key, marks.AddTo(spec), notes))
            : RequestBody.Verdict.NoRoom);
    }

    private async Task RouteAsync(HttpContext context)
    {
        if (SubmissionFault(context.Request) is { } fault) await Problems.WriteAsync(context, fault);
        else await TellAsync(context, await UseJobAsync(context, (spec, _) => RouteAsync(context, spec)));
    }

    private async Task RouteAsync(HttpContext context, JobSpec spec)
    {
        var question = RoutingJson.RequestOf(spec) with
        {
            Spec = spec,
            Owner = RequestAccess.CallerOf(context)?.Name,
        };
        var answer = await gate.AskAsync(question, context.RequestAborted);
        if (answer is ClientResponse.Routed routed)
            await _json.WriteAsync(context, RoutingJson.Of(routed), ApiJson.Compact.RoutingJson);
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    /// <summary>Answers a request whose body could not be read.</summary>
    private async Task TellAsync(HttpContext context, RequestBody.Verdict verdict)
    {
        var caller = RequestAccess.CallerOf(context);
        switch (verdict)
        {
            case RequestBody.Verdict.Complete:
                break;
            case RequestBody.Verdict.TooLarge:
                await Problems.WriteAsync(context, Problems.TooLarge(
                    Math.Min(options.BodyBytesMax, caller?.JobFileBytes ?? options.BodyBytesMax)));
                break;
            case RequestBody.Verdict.NoRoom:
                await Problems.WriteAsync(
                    context, Problems.Unavailable("too many submissions at this gate"), RetryAfter.Soon);
                break;
            default:
                throw new UnreachableException($"unhandled {verdict}");
        }
    }

    /// <param name="use">Gets the job of the request's body, unless it has faults.</param>
    private Task<RequestBody.Verdict> UseJobAsync(
        HttpContext context, Func<JobSpec, List<JobNote>, Task> use) =>
        _body.UseAsync(
            context.Request, body => UseJobAsync(context, body, use),
            RequestAccess.CallerOf(context)?.JobFileBytes);

    private async Task UseJobAsync(
        HttpContext context, ReadOnlyMemory<byte> sent, Func<JobSpec, List<JobNote>, Task> use)
    {
        if (BodyCharset.Decode(context.Request, sent, out var fault) is not { } body)
        {
            await Problems.WriteAsync(context, Problems.MalformedJob([new JobFault("$", fault)]));
            return;
        }

        var target = context.Request.Query["target"];
        var (faults, notes) = (new List<JobFault>(), new List<JobNote>());
        var (files, urls) = (new List<JobFileUse>(), new List<JobUrlUse>());
        var spec = JobSpecReader.Read(
            body, target.Count == 0 ? null : target[0], faults, notes, files, urls, new ResponseQueries());
        if (options.AllowedTargets is { } allowed) faults.AddRange(JobUrlUse.Forbidden(urls, allowed));
        if (spec is not null) faults.AddRange(JobFileUse.Unlisted(files, spec));
        if (spec is null || faults.Count > 0)
        {
            using var json = JsonText.Parse(body, out _);
            await Problems.WriteAsync(
                context, json is null ? Problems.MalformedJob(faults) : Problems.InvalidJob(faults));
            return;
        }

        await use(spec, notes);
    }

    private async Task SubmitAsync(
        HttpContext context, IdempotencyKey? key, JobSpec spec, List<JobNote> notes)
    {
        var caller = RequestAccess.CallerOf(context);
        var submit = new ClientRequest.SubmitJob(spec, key)
        {
            Owner = caller?.Name,
            IsAnonymous = caller is null && options.IsOpen,
        };
        if (await _quotas.SubmitAsync(caller, submit, context.RequestAborted) is not { } answer)
        {
            await Problems.WriteAsync(
                context, Problems.TooManyOpenJobs(caller!.Name, caller.OpenJobs!.Value));
            return;
        }

        if ((answer as ClientResponse.Accepted)?.For(spec) is { } taken)
        {
            RequestAccess.Tell(context, taken.Job.ToString());
            if (taken.WasDuplicate) _remarks.CountRepeat(taken.Job);
            var told = taken.Notes.Where(note => notes.All(known => known.Path != note.Path));
            var accepted = JobJson.Accepted(taken, spec, [.. notes, .. told]);
            context.Response.Headers.Location = accepted.Status;
            context.Response.StatusCode = StatusCodes.Status202Accepted;
            await ShortResponse.WriteAsync(context, accepted, ApiJson.Compact.AcceptedJson);
            return;
        }

        await Problems.WriteAsync(
            context, answer, key is null ? Problems.SubmissionUnknown : Problems.KeyedSubmissionUnknown);
    }

    private async Task ListAsync(HttpContext context)
    {
        var limit = LimitDefault;
        if (context.Request.Query.TryGetValue("limit", out var texts)
            && !(int.TryParse(texts[0], NumberStyles.None, CultureInfo.InvariantCulture, out limit)
                && limit is >= 1 and <= LimitMax))
        {
            await Problems.WriteAsync(context, Problems.BadQuery(
                "limit", $"is '{texts[0]}'; use a whole number from 1 to {LimitMax}"));
            return;
        }

        var (query, faults) = (context.Request.Query, new List<FaultJson>());
        var filter = JobFilterText.Read(query["name"], query["state"], query["owner"], faults);
        if (faults is [var fault, ..])
        {
            await Problems.WriteAsync(context, Problems.BadQuery(fault.Path, fault.Message));
            return;
        }

        var request = new ClientRequest.ListJobs(limit, false) { Filter = filter };
        var answer = await ReaderOf(context).AskAsync(request);
        if (answer is ClientResponse.Jobs jobs)
        {
            var list = JobJson.List(jobs.List, jobs.Missing) with { UnsearchedUntil = jobs.UnsearchedUntil };
            await _json.WriteAsync(context, list, ApiJson.Compact.JobListJson);
            return;
        }

        await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private async Task GetAsync(HttpContext context)
    {
        if (await IdOf(context) is not { } id) return;
        var answer = await ReaderOf(context).AskAsync(new ClientRequest.GetJob(id));
        if (answer is ClientResponse.Status { Job: var job })
            await WriteAsync(context, job);
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private async Task ExplainAsync(HttpContext context)
    {
        if (await IdOf(context) is not { } id) return;
        var answer = await ReaderOf(context).AskAsync(new ClientRequest.ExplainJob(id));
        if (answer is ClientResponse.Explained { Job: var job })
            await _json.WriteAsync(
                context, _remarks.AddTo(ExplanationJson.Of(job)), ApiJson.Compact.ExplanationJson);
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private async Task SeriesAsync(HttpContext context)
    {
        if (await IdOf(context) is not { } id) return;
        var answer = await ReaderOf(context).AskAsync(new ClientRequest.GetJob(id));
        if (answer is ClientResponse.Status { Job: var job })
            await _json.WriteAsync(context, SeriesJson.Of(job), ApiJson.Compact.SeriesJson);
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private async Task FollowAsync(HttpContext context)
    {
        if (await IdOf(context) is not { } id) return;
        if (await TryReportAsync(context) is not { } hasReport) return;
        using var stream = metrics.OpenStream();
        if (stream.Number > options.EventStreamsMax)
        {
            await Problems.WriteAsync(
                context, Problems.Unavailable("too many clients follow jobs at this gate"), RetryAfter.Later);
            return;
        }

        var reader = ReaderOf(context);
        var answer = await reader.AskAsync(new ClientRequest.GetJob(id));
        var reports = hasReport ? _liveReports : null;
        if (answer is ClientResponse.Status { Job: var job })
            await new JobEvents(reader, _remarks, options, context, reports).RunAsync(job, stopping);
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private async Task CancelAsync(HttpContext context)
    {
        if (await IdOf(context) is not { } id) return;
        var cancel = new ClientRequest.CancelJob(id)
        {
            By = RequestAccess.DescribeCaller(context),
            OnlyOwner = RequestAccess.FindOnlyOwner(context),
        };
        var answer = await ReaderOf(context).AskAsync(cancel);
        if (answer is ClientResponse.CancelAccepted { Job: var job })
        {
            context.Response.StatusCode =
                job.IsTerminal ? StatusCodes.Status200OK : StatusCodes.Status202Accepted;
            await WriteAsync(context, job);
            return;
        }

        await Problems.WriteAsync(context, answer, Problems.CancellationUnknown);
    }

    private async Task ResumeAsync(HttpContext context)
    {
        if (await IdOf(context) is not { } id) return;
        var answer = await ReaderOf(context).AskAsync(new ClientRequest.GetJob(id) { Resumes = true });
        if (answer is ClientResponse.Status { Job: { IsHeld: false } job })
            await WriteAsync(context, job);
        else if (answer is ClientResponse.Status)
            await Problems.WriteAsync(context, Problems.Unanswered("the gates have not stored it yet"));
        else
            await Problems.WriteAsync(context, answer, Problems.Unanswered);
    }

    private Task WriteAsync(HttpContext context, JobStatus job) =>
        _json.WriteAsync(context, _remarks.AddTo(JobJson.Full(job)), ApiJson.Compact.StatusJson);

    private JobReader ReaderOf(HttpContext context) => new(gate, context);

    private static async Task<bool?> TryReportAsync(HttpContext context)
    {
        var texts = context.Request.Query["report"];
        if (texts.Count == 0) return false;
        if (bool.TryParse(texts[0], out var isWanted)) return isWanted;
        await Problems.WriteAsync(
            context, Problems.BadQuery("report", $"is '{texts[0]}'; use true or false"));
        return null;
    }

    private static ProblemJson? SubmissionFault(HttpRequest request)
    {
        // A browser sends application/json to another site only if that site allows it. So requiring it keeps
        // a foreign web page from submitting jobs through its visitors' browsers.
        var isJson = MediaTypeHeaderValue.TryParse(request.ContentType, out var type)
            && type.MediaType.Equals("application/json", StringComparison.OrdinalIgnoreCase);
        if (!isJson) return Problems.UnsupportedMedia("set the Content-Type to application/json");
        if (BodyCharset.Of(type!) is null)
            return Problems.UnsupportedMedia($"the charset '{type!.Charset}' is unknown; use utf-8");
        if (request.Headers.ContentEncoding.Count > 0)
            return Problems.UnsupportedMedia("send the body uncompressed, without a Content-Encoding");
        return null;
    }

    private static async Task<JobId?> IdOf(HttpContext context)
    {
        var text = (string)context.Request.RouteValues["id"]!;
        if (JobId.TryParse(text, out var id))
        {
            RequestAccess.Tell(context, id.ToString());
            return id;
        }

        await Problems.WriteAsync(context, Problems.BadJobId(text));
        return null;
    }
}
