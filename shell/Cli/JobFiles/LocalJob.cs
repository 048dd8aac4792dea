using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Jobs.JobFile.Json;
using Hyperscale.Det.Jobs.JobFile.Parts;
using Hyperscale.Det.Jobs.Targets;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Load.Generator.Queries;

namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A job file on the disk.</summary>
internal sealed class LocalJob
{
    private readonly List<JobUrlUse> _urls = [];
    private readonly JobChanges _changes;
    private readonly JobText _text;
    private readonly WrittenFiles _folder;
    private readonly ComposedJob _composed;
    private readonly LocalFiles _local;
    private readonly ClientWords _words;

    // The job with the values of --var and of the environment, and what is wrong with these.
    private readonly ReadOnlyMemory<byte> _filled;
    private readonly List<JobFault> _unfilled = [];

    private LocalJob(string file, string folder, byte[] saved, JobChanges changes, ClientWords? words = null)
    {
        (Name, _changes, _words) = (file, changes, words ?? ClientWords.CommandLine);
        _text = JobText.Of(file, saved);
        _folder = new WrittenFiles(file, folder, _text.Json);
        List<string> names = [.. changes.Variables.Select(variable => variable.Name)];
        _composed = new ComposedJob(_text.Json, _folder, changes.Saved, names, changes.Scale);

        var given = changes.Variables.Where(variable => HasVariable(variable.Name)
            ? _composed.Unused.All(unused => unused.Name != variable.Name)
            : !changes.IsForSeveral);
        var values = new ClientValues([.. given], Environment.GetEnvironmentVariable)
        {
            Words = _words,
            Saved = changes.Saved,
        };
        _filled = values.Fill(_composed.Json, _unfilled);
        SecretSources =
            [.. values.SecretSources,
                .. _composed.Unused.Select(unused => unused.SecretSource).OfType<string>()];
        Bytes = JsonText.Plain(_filled);
        _local = new LocalFiles(folder, _words, _composed.FindSource);
    }

    /// <summary>Its file, as the user has named it.</summary>
    public string Name { get; }

    /// <inheritdoc cref="ComposedJob.IsPart"/>
    public bool IsPart => _composed.IsPart;

    /// <summary>The full paths of the files that it includes.</summary>
    public IEnumerable<string> Included =>
        _composed.Included.Select(path => Path.GetFullPath(path, _folder.FullPath));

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
    public static LocalJob Of(string name, JsonObject job, JobChanges changes) =>
        new(name, ".", Encoding.UTF8.GetBytes(job.ToJsonString()), changes);

    /// <summary>A job in a string.</summary>
    /// <param name="folder">Has the files that it uses.</param>
    public static LocalJob Of(
        string text, string folder, IReadOnlyList<(string, string)> variables, ClientWords words) =>
        new("job", folder, Encoding.UTF8.GetBytes(text), new() { Variables = variables }, words);

    /// <summary>Takes the job's secrets out of the environment of this process, so open a job only
    /// once.</summary>
    /// <exception cref="CliException">The file cannot be read.</exception>
    public static LocalJob Open(string file, JobChanges? changes = null)
    {
        var job = Load(file, changes ?? new());
        job.HideSecrets();
        return job;
    }

    /// <summary>The same for a process whose environment is not ours to change.</summary>
    public static LocalJob Load(string file, JobChanges changes, ClientWords? words = null)
    {
        if (Directory.Exists(file))
            throw new CliException(ExitCode.Usage, $"{file}: is a folder; name the job file in it");

        var saved = WrittenFiles.Read(file, out var fault) ?? throw new CliException(
            ExitCode.Usage,
            $"{file}: {fault}{(File.Exists(file) ? "" : "; 'hyperscale new' writes a first job file")}");
        var folder = Path.GetDirectoryName(Path.GetFullPath(file))!;
        changes = changes with { Saved = [.. changes.Saved, .. SecretsFile.Read(file)] };
        return new LocalJob(file, folder, saved, changes, words);
    }

    /// <summary>The workloads of <c>run</c> inherit our environment, and a command can print it.</summary>
    public void HideSecrets()
    {
        foreach (var name in SecretSources) Environment.SetEnvironmentVariable(name, null);
    }

    /// <summary>False also if nobody can tell, because the job is broken.</summary>
    public bool Lacks(string variable) =>
        (_text.Fault ?? _composed.Fault?.Message) is null && !HasVariable(variable);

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
    public string Told(string path, string message) => _changes.Scale is not null && path == "$.scale"
        ? $"--scale {message}"
        : path == "$" && message.StartsWith("--", StringComparison.Ordinal) ? $"{Name}: {message}"
        : _folder.Describe(FindPlace(path), message);

    /// <summary>The same in parts, for programs.</summary>
    public (string File, string Path, int? Line) Locate(string path) =>
        (_folder.NameOf(FindPlace(path)), FindPlace(path).Path, _folder.FindLine(FindPlace(path)));

    /// <summary>Reads the job and collects all errors and notes. A missing target is not an error.</summary>
    public JobSpec? Check(string? target, List<JobFault> faults, List<JobNote> notes)
    {
        var lacksUrl = target is null ? NeedsTarget : target == JobTarget.BuiltIn;
        return Parse(lacksUrl ? JobTarget.StandIn : target, faults, notes);
    }

    private bool HasVariable(string name) => _composed.Variables.Contains(name);

    // A job that cannot be put together has only that fault.
    private JobPlace FindPlace(string path) => _composed.Fault?.Place ?? _composed.FindPlace(path);

    /// <summary>Reads the job, and collects all errors and notes.</summary>
    public JobSpec? Parse(string? target, List<JobFault> faults, List<JobNote> notes)
    {
        if ((_text.Fault ?? _composed.Fault?.Message) is { } fault)
        {
            faults.Add(new JobFault("$", fault));
            return null;
        }

        var uses = new List<JobFileUse>();
        Bytes = JsonText.Plain(_filled);
        _urls.Clear();
        // Other workflows may lack their secrets.
        var isChoice = _changes.Workflows.Count > 0;
        if (!isChoice) faults.AddRange(_unfilled);
        var spec = JobSpecReader.Read(
            _filled, target, faults, notes, uses, _urls, new ResponseQueries(), _words);
        if (isChoice && spec is not null) spec = ChooseWorkflows(spec, target, faults, notes, uses);
        else if (isChoice) faults.AddRange(_unfilled);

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

    private JobSpec? ChooseWorkflows(
        JobSpec whole, string? target, List<JobFault> faults, List<JobNote> notes, List<JobFileUse> uses)
    {
        var known = whole.Workflows.Select(workflow => workflow.Name).Distinct().ToList();
        foreach (var name in _changes.Workflows.Except(known))
            faults.Add(new("$", $"--workflow: the job has no workflow '{name}'; use one of "
                + string.Join(", ", known.Select(other => $"'{other}'"))));
        if (faults.Count > 0) return null;

        List<JobFault> unfilled = [.. _unfilled];
        Bytes = WorkflowChoice.Keep(_filled, _changes.Workflows, target, notes, unfilled);
        faults.AddRange(unfilled);
        var kept = new List<JobFileUse>();
        _urls.Clear();
        var spec = JobSpecReader.Read(Bytes, target, faults, [], kept, _urls, words: _words);
        uses.RemoveAll(use => !kept.Exists(other => other.Name == use.Name));
        return spec;
    }
}
