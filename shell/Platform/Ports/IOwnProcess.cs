namespace Hyperscale.Det.Shell.Platform.Ports;

/// <summary>What a process asks of the system about itself.</summary>
internal interface IOwnProcess
{
    /// <summary>How many files and sockets it may have open.</summary>
    long OpenFilesMax { get; }

    /// <summary>Undoes what the parent ignored or blocked; to be called before anything else.</summary>
    void ResetSignals();

    /// <summary>Has the system kill this process when the thread that started it ends.</summary>
    void DieWithParent();

    /// <summary>Ends this process at once, whatever its threads do.</summary>
    void Kill();

    /// <summary>Lets other threads go before the one that calls.</summary>
    void GiveWay();

    void KeepFromChildren(int descriptor);
}
