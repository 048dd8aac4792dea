using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A job file on the disk.</summary>
internal sealed class LocalJob
{
    private readonly List<JobUrlUse> _urls = [];
    private readonly string _file;
    private readonly string _folder;
    private readonly bool _isScaled;
    private readonly JobText _text;
    private readonly LocalFiles _local;
    private readonly ClientWords _words;

    // The job with the values of --var and of the environment, and what is wrong with these.
    private readonly ReadOnlyMemory<byte> _filled;
    private readonly List<JobFault> _unfilled = [];

    private LocalJob(
        string file, string folder, byte[] saved, IReadOnlyList<(string, string)> variables, string? scale,
        ClientWords? words = null, Func<string, string?>? environment = null)
    {
        environment ??= Environment.GetEnvironmentVariable;
        _words = words ?? ClientWords.CommandLine;
        (_file, _folder, _isScaled) = (file, folder, scale is not null);
        _text = JobText.Of(file, saved);
        var values = new ClientValues(variables, environment) { Words = _words };
        _filled = new ClientFields(scale, Beside, folder).Fill(values.Fill(_text.Json, _unfilled));
        SecretSources = [.. values.SecretSources];
        Bytes = JsonText.Plain(_filled);
        _local = new LocalFiles(folder, _words);
    }

    /// <summary>The job in UTF-8 and without comments, as gates of any version read it. Once it was read, it
    /// describes its files.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private set; }

    /// <summary>The environment variables that the job's secrets come from.</summary>
    public IReadOnlyList<string> SecretSources { get; }

    /// <summary>What is allowed but probably a mistake, once the job was read.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>The files that travel with the job, once it was read.</summary>
    public IReadOnlyList<LocalFile> Files => _local.Found;

    /// <summary>The URLs that the job sends load to, once it was read. One whose host is not known yet is
    /// missing.</summary>
    public IEnumerable<JobUrlUse> Urls =>
        _urls.Where(use => !use.Url.StartsWith(JobTarget.StandIn, StringComparison.Ordinal));

    /// <inheritdoc cref="JobSpecReader.NeedsTarget"/>
    public bool NeedsTarget => JobSpecReader.NeedsTarget(_filled);

    // A job that a program has built has only one.
    private bool HasLines => _text.Json.Span.Contains((byte)'\n');

    private string? OwnTarget
    {
        get
        {
            using var job = JsonText.Parse(Bytes, out _);
            return job?.RootElement is { ValueKind: JsonValueKind.Object } root
                && root.TryGetProperty("target", out var target) && target.ValueKind == JsonValueKind.String
                ? target.GetString()!.Trim()
                : null;
        }
    }

    /// <summary>A job that has no file.</summary>
    /// <param name="name">Stands for the file in messages.</param>
    public static LocalJob Of(string name, JsonObject job, string? scale) =>
        new(name, ".", Encoding.UTF8.GetBytes(job.ToJsonString()), [], scale);

    /// <summary>A job in a string.</summary>
    /// <param name="folder">Has the files that it uses.</param>
    public static LocalJob Of(
        string text, string folder, IReadOnlyList<(string, string)> variables, ClientWords words) =>
        new("job", folder, Encoding.UTF8.GetBytes(text), variables, scale: null, words);

    /// <summary>Takes the job's secrets out of the environment of this process, so open a job only
    /// once.</summary>
    /// <param name="variables">Of <c>--var</c>.</param>
    /// <exception cref="CliException">The file cannot be read.</exception>
    public static LocalJob Open(
        string file, IReadOnlyList<(string Name, string Value)>? variables = null, string? scale = null)
    {
        var job = Load(file, variables ?? [], scale);
        // The workloads of 'run' inherit our environment, and a command can print it.
        foreach (var name in job.SecretSources) Environment.SetEnvironmentVariable(name, null);
        return job;
    }

    /// <summary>The same for a process whose environment is not ours to change.</summary>
    public static LocalJob Load(
        string file, IReadOnlyList<(string, string)> variables, string? scale = null,
        ClientWords? words = null)
    {
        if (Directory.Exists(file))
            throw new CliException(ExitCode.Usage, $"{file}: is a folder; name the job file in it");
        try
        {
            var length = new FileInfo(file).Length;
            if (length > JobLimits.SpecBytesMax)
                throw new CliException(
                    ExitCode.Usage,
                    $"{file}: is too large: {length} bytes; at most {JobLimits.SpecBytesMax} are allowed");
            var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
            var environment = SecretsFile.OpenEnvironment(file);
            return new LocalJob(file, folder, File.ReadAllBytes(file), variables, scale, words, environment);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new CliException(
                ExitCode.Usage, $"{file}: does not exist; 'hyperscale new' writes a first job file");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"{file}: cannot be read: {e.Message}");
        }
    }

    /// <summary>Whether the user has named the built-in test server.</summary>
    /// <param name="target">Of the command. It overrides that of the job.</param>
    public bool AsksForBuiltIn(string? target) => (target ?? OwnTarget) == JobTarget.BuiltIn;

    /// <summary>Reads the job with <c>${TARGET}</c> replaced.</summary>
    /// <exception cref="CliException">Names every fault of the job.</exception>
    public JobSpec Read(string? target, CliContext context)
    {
        var faults = new List<JobFault>();
        var notes = new List<JobNote>();
        var spec = Parse(target, faults, notes);
        Warnings = [.. notes.Select(note => Told(note.Path, note.Message))];
        foreach (var warning in Warnings) context.WriteError(warning);
        return spec ?? throw new CliException(
            ExitCode.Usage, [.. faults.Select(fault => Told(fault.Path, fault.Message))]);
    }

    /// <summary>Reads the job; a missing target is allowed.</summary>
    /// <exception cref="CliException">Names every fault of the job.</exception>
    public JobSpec CheckOrThrow(string? target)
    {
        var faults = new List<JobFault>();
        return Check(target, faults, []) ?? throw new CliException(
            ExitCode.Usage, [.. faults.Select(fault => Told(fault.Path, fault.Message))]);
    }

    /// <summary>A message with the file, the JSON path and the line it is about.</summary>
    public string Told(string path, string message) => _isScaled && path == "$.scale"
        ? $"--scale {message}"
        : path == "$" && message.StartsWith("--", StringComparison.Ordinal) ? $"{_file}: {message}"
        : $"{_file}: {path}: {message}"
            + (HasLines && JsonLines.LineOf(_text.Json, path) is { } line ? $" (line {line})" : "");

    /// <summary>Reads the job and collects all errors and notes. A missing target is not an error.</summary>
    public JobSpec? Check(string? target, List<JobFault> faults, List<JobNote> notes)
    {
        var lacksUrl = target is null ? NeedsTarget : target == JobTarget.BuiltIn;
        return Parse(lacksUrl ? JobTarget.StandIn : target, faults, notes);
    }

    private byte[]? Beside(string name) =>
        new FileInfo(Path.Combine(_folder, name))
            is { Exists: true, Length: <= JobLimits.SpecBytesMax } found
            ? File.ReadAllBytes(found.FullName)
            : null;

    private JobSpec? Parse(string? target, List<JobFault> faults, List<JobNote> notes)
    {
        if (_text.Fault is not null)
        {
            faults.Add(new JobFault("$", _text.Fault));
            return null;
        }

        var uses = new List<JobFileUse>();
        _urls.Clear();
        faults.AddRange(_unfilled);
        var spec = JobSpecReader.Read(
            _filled, target, faults, notes, uses, _urls, new ResponseQueries(), _words);
        // What the job describes itself is not read here: the gates have it.
        var described = spec?.Files ?? [];
        _local.Read([.. uses.Where(use => described.All(file => file.Name != use.Name))], faults);
        if (faults.Count == 0 && spec is not null) DataFileCheck.Read(spec, _local.Found, faults, notes);
        if (faults.Count == 0 && spec is not null) TlsFileCheck.Read(spec, _local.Found, faults, notes);
        if (faults.Count > 0 || spec is null) return null;
        notes.AddRange(_local.NotesFor([.. spec.Workflows.SelectMany(one => one.Exec?.Command ?? [])]));
        if (_local.Found.Count > 0) Bytes = _local.DescribeIn(Bytes, described);
        return spec;
    }
}
