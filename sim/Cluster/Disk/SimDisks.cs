using Hyperscale.Det.Foundations.Durability;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes.Repairs;

namespace Hyperscale.Det.Sim.Cluster.Disk;

/// <summary>What happens to one command of a repair.</summary>
public enum StrikeKind : byte
{
    /// <summary>The disk has no room from this command on.</summary>
    Full,

    /// <summary>The command fails. After a failed sync, the bytes can be read but are not safe.</summary>
    Failed,

    /// <summary>Half of the command is carried out, and the power fails.</summary>
    Torn,

    /// <summary>The process is killed before the command.</summary>
    Killed,
}

/// <param name="Command">How many commands are carried out before.</param>
public readonly record struct Strike(int Command, StrikeKind Kind);

/// <summary>Directories in memory, on which an operator runs repairs.</summary>
public sealed class SimDisks(Rng rng)
{
    private readonly SortedMap<string, SimDirectory> _directories = [];
    private Strike? _strike;

    /// <summary>How many commands the last repair has tried.</summary>
    public int Commands { get; private set; }

    /// <summary>Whether a command of the last repair has failed.</summary>
    public bool HasFailed { get; private set; }

    /// <summary>Why the last repair was refused or has failed.</summary>
    public string? Fault { get; private set; }

    public SimDirectory this[string place]
    {
        get => _directories.GetValueOrDefault(place) ?? (_directories[place] = new SimDirectory());
        set => _directories[place] = value;
    }

    public FoundDirectory Read(string place)
    {
        var directory = this[place];
        var files = directory.Read();
        var intact =
            from file in files
            where file.Name.Split('/') is [WalFiles.JobFiles, _]
            let name = file.Name.Split('/')[1]
            let id = FileId.OfArchive(name) ?? new FileId(name, file.Length)
            where id.Matches(directory.ContentOf(file.Name))
            select id;
        return new FoundDirectory(place, files) { IntactFiles = new(intact) };
    }

    /// <summary>Runs a repair as the shell does. Null if its process has died.</summary>
    public RepairVerdict? Run(IRepairPlan plan, Strike? strike = null)
    {
        _strike = strike;
        Commands = 0;
        HasFailed = false;
        var repair = new DirectoryRepair(plan, rng.Next());
        var commands = new Outbox<PlacedCommand>();
        var verdict = RepairVerdict.Look;
        while (verdict is RepairVerdict.Look or RepairVerdict.CarryOut)
        {
            var input = verdict == RepairVerdict.Look
                ? new RepairInput.Looked([.. plan.Places.Select(Read)])
                : CarryOut(commands);
            if (input is null) return null;
            commands.Clear();
            verdict = repair.Step(input, commands);
        }

        Fault = repair.Fault;
        return verdict;
    }

    public void FailPower()
    {
        foreach (var place in _directories.Keys.ToList())
            _directories[place] = _directories[place].Crash(rng, out _);
    }

    private static bool NeedsRoom(DiskCommand command) =>
        command is DiskCommand.CreateFile or DiskCommand.CopyFile or DiskCommand.MakeFolder;

    /// <summary>Null if the process dies.</summary>
    private RepairInput? CarryOut(Outbox<PlacedCommand> commands)
    {
        foreach (var (done, (place, command)) in commands.Effects.Index())
        {
            var number = Commands++;
            var isFull = _strike is { Kind: StrikeKind.Full } full && number >= full.Command;
            if (isFull && NeedsRoom(command)) return Fail("the disk is full", done);

            var kind = _strike?.Command == number ? _strike?.Kind : null;
            if (kind == StrikeKind.Killed) return null;
            if (kind is not (StrikeKind.Failed or StrikeKind.Torn))
            {
                Execute(this[place], command);
                continue;
            }

            Spoil(this[place], command, kind == StrikeKind.Torn);
            if (kind == StrikeKind.Failed) return Fail("input/output error", done);
            FailPower();
            return null;
        }

        return new RepairInput.CarriedOut();
    }

    private RepairInput.Failed Fail(string reason, int done)
    {
        HasFailed = true;
        return new RepairInput.Failed(reason, done);
    }

    private void Spoil(SimDirectory directory, DiskCommand command, bool losesPower)
    {
        if (command is DiskCommand.Write write)
            directory.Execute(write with { Bytes = write.Bytes[..(write.Bytes.Length / 2)] });
        else if (command is DiskCommand.SyncFile sync) directory.FailSync(sync.Name);
        else if (losesPower && command is not DiskCommand.SyncDirectory) Execute(directory, command);
    }

    private void Execute(SimDirectory directory, DiskCommand command)
    {
        if (command is not DiskCommand.CopyFile copy)
        {
            directory.Execute(command);
            return;
        }

        var bytes = this[copy.Place].ContentOf(copy.Source);
        directory.Execute(new DiskCommand.CreateFile(copy.Name, bytes.Length));
        directory.Execute(new DiskCommand.Write(copy.Name, 0, bytes));
    }
}
