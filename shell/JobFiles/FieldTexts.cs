namespace Hyperscale.Det.Shell.JobFiles;

/// <summary>What an editor shows for each field of a job file.</summary>
/// <remarks>An editor shows one text alone, so none refers to another or to the manual.</remarks>
internal static class FieldTexts
{
    /// <summary>By the field whose object has them, which is empty for the job; then by name.</summary>
    public static readonly Dictionary<string, Dictionary<string, string>> ByPlace = new()
    {
        [""] = new()
        {
            ["name"] = "The job's name in lists and reports",
            ["datacenters"] = "How many datacenters run the job, and which",
            ["retryBudget"] = "Retries of the whole job, over all its datacenters. Default: 20",
            ["retryBudgetPerWorkflow"] = "Retries of one workflow, over all datacenters. Default: 3",
            ["bestEffort"] = "Lets the job complete without its slow datacenters",
            ["maxWait"] = "How long the job may wait for cores. Default: 1d",
            ["maxMissingLoad"] = "How much of a workflow's load may be unsent or unknown. Default: 5%",
            ["stopWithoutGate"] = "Stops the load in a datacenter that reaches no gate for this long",
            ["slo"] = "Latency targets, by which gates avoid slow datacenters",
            ["thresholds"] = "Conditions on the result, such as p95Ms < 200. A crossed one gives exit code 6",
            ["before"] = "Steps that run once for the whole job, before its load",
            ["workflows"] = "The parts of the job, each with its own load and duration",
            ["after"] = "Steps that run once for the whole job, after its load",
            ["variables"] = "Names and values for ${name}",
            ["data"] = "Names and files with rows for ${name.column}",
            ["seed"] = "The same seed draws the same random values. Default: other values in every job",
            ["failureSamples"] = "Whether the result keeps samples of failed requests. Default: true",
            ["files"] = "Files that commands need",
        },
        ["thresholds"] = new()
        {
            ["condition"] = "A metric, one of <, <=, > and >=, and a number",
            ["workflow"] = "Judges only this workflow",
            ["step"] = "Judges only this step",
            ["check"] = "Judges only this check, with checkRate",
            ["abort"] = "Ends the job as soon as the condition can no longer hold. Default: false",
        },
        ["files"] = new()
        {
            ["name"] = "The file's name, as the job uses it",
            ["sha256"] = "The file's SHA-256 in hexadecimal digits",
            ["bytes"] = "The file's length",
        },
        ["datacenters"] = new()
        {
            ["count"] = "How many datacenters run the job. Each makes the whole load. Default: 1",
            ["preferred"] = "Datacenters that are used if they have free cores and are not degraded",
            ["only"] = "The job uses no other datacenters",
        },
        ["bestEffort"] = new()
        {
            ["enabled"] = "With false, the job waits for all its datacenters. Default: true",
            ["minDcs"] = "How many datacenters must complete. Default: 1",
            ["deadline"] = "How long the job may run once minDcs datacenters have started",
            ["waitForAll"] = "Waits for the other datacenters until the deadline. Default: false",
        },
        ["slo"] = new()
        {
            ["p50Ms"] = "Target for the median latency, in milliseconds",
            ["p95Ms"] = "Target for the 95th percentile, in milliseconds",
            ["p99Ms"] = "Target for the 99th percentile, in milliseconds",
        },
        ["variables"] = new()
        {
            ["random"] = "Draws a whole number from the first to the second of these",
            ["oneOf"] = "Draws one of these texts",
            ["counter"] = "Counts up from this number; each run of the job gets another one",
            ["uuid"] = "With true, draws a random UUID",
            ["time"] = "The time at which a run begins, in UTC: unix, unixMs, iso, date, http or a pattern",
            ["value"] = "The value itself",
            ["env"] = "The environment variable of the command hyperscale that has the value",
            ["shift"] = "Moves the time, such as 30m or -1d",
            ["default"] = "The value if the environment variable is empty or not set",
            ["secret"] = "Whether the value is never shown, and erased when the job ends. Default: false",
        },
        ["data"] = new()
        {
            ["file"] = "A CSV or JSON Lines file",
            ["pick"] = "Which row a run gets; unique uses each row at most once. Default: inOrder",
        },
        ["workflows"] = new()
        {
            ["name"] = "The workflow's name, unique in the job",
            ["kind"] = "What makes the load: http, exec, or a load tool such as k6",
            ["cores"] = "Cores that the workflow takes on each of its workers. Default: 1",
            ["workers"] = "Workers in each datacenter that share the load. Default: 1",
            ["duration"] = "How long the workflow runs. Required without stages and iterations",
            ["iterations"] = "Ends the workflow after so many runs in each datacenter",
            ["timeout"] =
                "Extra time before it counts as hung. Default: 30s, or the request's timeout if longer",
            ["vus"] = "Virtual users in each datacenter",
            ["ramp"] = "Time over which the virtual users start",
            ["rate"] = "Requests, or runs through the steps, a second in each datacenter",
            ["stages"] = "How vus or rate changes over time",
            ["maxVus"] = "The most users at once with rate; further requests are dropped. Default: 4096",
            ["warmUp"] = "Time at the beginning that does not count in the result",
            ["dependsOn"] = "Workflows that must complete first",
            ["pause"] = "Time to wait after the workflows in dependsOn have completed",
            ["firstRun"] = "Skips the values of so many runs: use nextRun of an earlier report. Default: 0",
            ["onRetry"] = "Whether a retry goes on where the load stopped, or starts again. Default: resume",
            ["http"] = "The request, or what all steps share",
            ["setup"] = "Steps that each user sends once before its first run, such as a login",
            ["setupAgain"] = "When a user repeats its setup",
            ["steps"] = "Requests that a user sends in order",
            ["exec"] = "The command of a workflow of kind exec",
            ["tool"] = "The script, URL and arguments of a load tool",
            ["budget"] = "Limits for the workflow's processes",
        },
        ["setupAgain"] = new()
        {
            ["after"] = "Repeats the setup when it is this old",
            ["status"] = "Repeats the setup after an answer with one of these statuses",
        },
        ["choose"] = new()
        {
            ["weight"] = "The list's share of the runs",
            ["steps"] = "The steps of a run that takes this list",
        },
        ["stages"] = new()
        {
            ["duration"] = "How long the stage lasts; 0 jumps to the new value at once",
            ["vus"] = "Virtual users at the end of the stage",
            ["rate"] = "Requests or runs a second at the end of the stage",
        },
        ["http"] = new()
        {
            ["method"] = "Default: GET, or POST with a body, unless it is a plain request",
            ["url"] = "An http or https URL; --target replaces ${TARGET}",
            ["headers"] = "Names and values of the request's headers",
            ["body"] = "The request's body. An object or a list is sent as JSON",
            ["bodyFile"] = "A file that is sent as the body",
            ["form"] = "Names and values that are sent as a web form",
            ["multipart"] = "The parts of a form with files",
            ["auth"] = "A user and password, or a token",
            ["expect"] = "Statuses that count as success. Default: 200 to 399",
            ["timeout"] = "Time limit of one request. Default: 10s, or the workflow's timeout if shorter",
            ["redirects"] = "How many redirects are followed. Default: 0",
            ["version"] = "The version of HTTP; with auto the server chooses. Default: 1.1",
            ["streams"] = "How many users share one connection of HTTP/2. Default: 1",
            ["tls"] = "Certificates for https",
            ["proxy"] = "An HTTP proxy, such as http://user:password@host:3128",
        },
        ["steps"] = new()
        {
            ["webSocket"] = "Opens a WebSocket or uses it, in place of a request",
            ["name"] = "The step's name, unique in the workflow. Default: method and path",
            ["stream"] = "Reads the answer as events, while they come",
            ["extract"] = "Names for later steps, and where their values are in the answer",
            ["check"] = "Names and conditions on the answer. A failed check is an error",
            ["think"] = "Time to wait after the step, or the shortest and the longest time",
            ["if"] = "A condition, such as ${vu} == 1. If it does not hold, the step is left out",
            ["repeat"] = "How often the step is done. Default: 1",
            ["choose"] = "Lists of steps, in place of a request; each run takes one",
        },
        ["webSocket"] = new()
        {
            ["url"] = "Opens a new WebSocket at this URL. Without it, the step uses the open one",
            ["headers"] = "Headers that are sent when the WebSocket opens",
            ["auth"] = "A user and password, or a token, sent when the WebSocket opens",
            ["subprotocol"] = "The subprotocol to ask for",
            ["send"] = "A message or a list of messages. An object is sent as JSON",
            ["await"] = "A text that the awaited message contains, an object, or true for any message",
            ["timeout"] = "Time limit to open the WebSocket, and then to get the awaited message",
        },
        ["await"] = new()
        {
            ["text"] = "The message contains this text",
            ["json"] = "The message has a value at this JSON path",
            ["css"] = "The message has an element for this CSS selector",
            ["regex"] = "The message matches this regular expression",
            ["attribute"] = "With css: the attribute to look at, in place of the text",
            ["is"] = "The value is this text",
            ["contains"] = "The value contains this text",
            ["above"] = "The value is a number above this one",
            ["atLeast"] = "The value is a number, and at least this one",
            ["below"] = "The value is a number below this one",
            ["atMost"] = "The value is a number, and at most this one",
            ["not"] = "Waits for the first message that does not fit. Default: false",
        },
        ["stream"] = new()
        {
            ["format"] = "Server-sent events, lines, or chunks. Default: events",
            ["events"] = "Ends the step after so many events",
            ["until"] = "Ends the step at an event that contains this text, or fits this object",
            ["duration"] = "Ends the step after this time, in place of its timeout",
        },
        ["until"] = new()
        {
            ["event"] = "The event has this type",
            ["text"] = "The event contains this text",
            ["json"] = "The event has a value at this JSON path",
            ["css"] = "The event has an element for this CSS selector",
            ["regex"] = "The event matches this regular expression",
            ["attribute"] = "With css: the attribute to look at, in place of the text",
            ["is"] = "The value is this text",
            ["contains"] = "The value contains this text",
            ["above"] = "The value is a number above this one",
            ["atLeast"] = "The value is a number, and at least this one",
            ["below"] = "The value is a number below this one",
            ["atMost"] = "The value is a number, and at most this one",
            ["not"] = "Waits for the first event that does not fit. Default: false",
        },
        ["count"] = new()
        {
            ["above"] = "More matches than this fit",
            ["atLeast"] = "At least so many matches fit",
            ["below"] = "Fewer matches than this fit",
            ["atMost"] = "At most so many matches fit",
        },
        ["extract"] = new()
        {
            ["json"] = "Takes the value at this JSON path, such as $.items[0].id",
            ["header"] = "Takes the value of this header",
            ["regex"] = "Takes the first group of this regular expression",
            ["cookie"] = "Takes the value of this cookie",
            ["css"] = "Takes the text of the element for this CSS selector",
            ["attribute"] = "With css: takes this attribute, in place of the text",
            ["event"] = "In a stream: looks at events of this type. Alone, it takes their data",
            ["match"] = "Which match it takes; all gives a JSON list. Default: first",
            ["default"] = "The value if nothing is found. Without it, the step fails then",
        },
        ["check"] = new()
        {
            ["status"] = "The answer has this status, or one of this list",
            ["text"] = "The body contains this text",
            ["latency"] = "The answer takes at most this long",
            ["json"] = "The body has a value at this JSON path",
            ["header"] = "The answer has this header",
            ["regex"] = "The body matches this regular expression",
            ["cookie"] = "The step's answers set this cookie",
            ["css"] = "The body has an element for this CSS selector",
            ["attribute"] = "With css: the attribute to look at, in place of the text",
            ["event"] = "In a stream: looks at events of this type. Alone, it looks at their data",
            ["is"] = "The value is this text",
            ["contains"] = "The value contains this text",
            ["above"] = "The value is a number above this one",
            ["atLeast"] = "The value is a number, and at least this one",
            ["below"] = "The value is a number below this one",
            ["atMost"] = "The value is a number, and at most this one",
            ["count"] = "How many matches fit: a number, or an object such as { atLeast: 1 }",
            ["match"] = "Which matches must fit",
            ["not"] = "Passes if it would fail, and fails if it would pass. Default: false",
        },
        ["multipart"] = new()
        {
            ["name"] = "The name of the form's field",
            ["text"] = "The text of the part",
            ["file"] = "A file that is sent as the part",
            ["type"] = "The part's media type, such as image/png",
        },
        ["auth"] = new()
        {
            ["basic"] = "User name and password, as user:password",
            ["bearer"] = "A bearer token",
        },
        ["tls"] = new()
        {
            ["ca"] = "A file with the certificates to trust, in place of the system's",
            ["certificate"] = "A file with the client's certificate",
            ["key"] = "A file with the client's private key",
            ["unchecked"] = "Accepts any certificate of the target. Default: false",
        },
        ["exec"] = new()
        {
            ["command"] = "The program and its arguments",
            ["results"] = "A file with results that the command writes",
        },
        ["tool"] = new()
        {
            ["script"] = "The tool's script",
            ["url"] = "The URL that the tool puts load on",
            ["arguments"] = "Further arguments of the tool",
        },
        ["budget"] = new()
        {
            ["cpuPercent"] = "CPU limit; 100 is one core. Default: 800",
            ["memoryBytes"] = "Memory limit in bytes. Default: 17179869184 (16 GiB)",
            ["fileDescriptors"] = "Limit of open files and sockets. Default: 10000",
            ["retryKilled"] = "Whether a workflow is tried again after its guard killed it. Default: false",
        },
    };

    /// <summary>The text of a field; null if it has none. A step also has the fields of http.</summary>
    public static string? Of(string place, string field) =>
        ByPlace.GetValueOrDefault(place)?.GetValueOrDefault(field)
        ?? (place == "steps" ? Of("http", field) : null);
}
