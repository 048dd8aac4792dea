namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>What a process asks of the system about itself.</summary>
internal interface IOwnProcess
{
    /// <summary>How many files and sockets it may have open; null if that is not known.</summary>
    long? OpenFilesMax { get; }

    CpuTimes CpuTimes();

    /// <summary>Undoes what the parent ignored or blocked; to be called before anything else.</summary>
    void ResetSignals();

    /// <summary>Takes as many open files as the system allows, for itself and for what it starts.</summary>
    void RaiseFileLimit();

    /// <summary>Has the system kill this process when the thread that started it ends, where it can.
    /// </summary>
    void DieWithParent();

    /// <summary>Keeps a signal for the parent's process group from this process, where the system can.
    /// </summary>
    void LeaveGroup();

    /// <summary>Ends this process at once, whatever its threads do.</summary>
    void Kill();

    /// <summary>Lets other threads go before the one that calls.</summary>
    void GiveWay();

    /// <summary>Keeps other processes of its user from reading its memory and its variables, where the
    /// system can.</summary>
    void HideMemory();

    /// <summary>Goes on as another user.</summary>
    void Become(ProcessUser user);

    /// <summary>The other ends of an <see cref="IWorkloadChild"/>. From now on, a Ctrl-C in the worker's
    /// terminal is only the worker's.</summary>
    (Stream Orders, Stream Reports) OpenWorkerPipes();

    /// <summary>The other end of <see cref="IWorkloadChild.Output"/>. It stays open after the stream.
    /// </summary>
    Stream OpenOutput();
}
