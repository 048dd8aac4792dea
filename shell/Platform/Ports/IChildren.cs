namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>Starts processes: a worker starts its workloads, and a supervisor its command.</summary>
/// <remarks>A command is the program, which is looked up in PATH unless it has a folder, and its arguments.
/// An environment is whole, as <c>NAME=value</c>.</remarks>
internal interface IChildren
{
    /// <summary>The calling thread must live as long as the workload.</summary>
    /// <exception cref="ProgramStartException"/>
    IWorkloadChild StartWorkload(IReadOnlyList<string> command, IReadOnlyList<string> environment);

    /// <summary>Makes this process the supervisor of one command.</summary>
    ICommandTree NewCommandTree();

    /// <summary>For one run of a load tool.</summary>
    ToolPaths NewToolPaths();
}

/// <summary>A process of this program that runs a workload, as its worker sees it.</summary>
internal interface IWorkloadChild : IDisposable
{
    int Id { get; }

    Stream Reports { get; }

    /// <summary>What the user sees. Its reader closes it.</summary>
    Stream Output { get; }

    /// <summary>How long it may take to kill its own tree before the worker does that.</summary>
    TimeSpan KillGrace { get; }

    /// <summary>Writes the first order, which can be long; this may wait for the process.</summary>
    void Order(byte[] order);

    /// <summary>Writes a later order. It never waits: a process that stands still reads nothing.</summary>
    /// <remarks>The first byte is the order's kind. It replaces an order of its kind that waits.</remarks>
    void Tell(byte[] order);

    /// <summary>Kills what it has started; how many processes were left.</summary>
    int KillDescendants();

    void Kill();

    /// <summary>Waits for its end. Its id names nobody else before <see cref="Reap"/>.</summary>
    void AwaitEnd();

    /// <summary>Its exit code.</summary>
    int Reap();
}

/// <summary>A user's command and all that it starts, as its supervisor sees them.</summary>
internal interface ICommandTree : IDisposable
{
    /// <param name="tool">Null sends all output to <see cref="IOwnProcess.OpenOutput"/>.</param>
    /// <exception cref="ProgramStartException"/>
    StartedCommand Start(IReadOnlyList<string> command, IReadOnlyList<string> environment, ToolOutput? tool);

    /// <summary>Asks all to end; kills them where the system cannot ask.</summary>
    void Terminate();

    /// <summary>Kills all; how many there were.</summary>
    int Kill();

    /// <summary>Waits until the command and the rest have ended. False if a process has got away.</summary>
    /// <param name="onEnded">Gets the command's exit code, and has to kill the rest.</param>
    bool AwaitEnd(Action<int> onEnded);
}

/// <summary>Files that a load tool can write to, and whose lines its supervisor gets at once.</summary>
internal sealed record ToolPaths(string Results, string Messages);

/// <param name="IsResults">Whether the tool's standard output has results; else it has messages.</param>
internal sealed record ToolOutput(ToolPaths Paths, bool IsResults);

/// <summary>Each stream has whole lines, and ends with the tree. Its reader closes it.</summary>
/// <param name="IdForWorker">Null where the worker finds the command itself.</param>
internal sealed record StartedCommand(
    int? IdForWorker, IReadOnlyList<Stream> Results, IReadOnlyList<Stream> Messages);
