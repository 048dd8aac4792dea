namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Reads a file like a pipe: it waits for more until its writer has ended.</summary>
internal sealed class GrowingFile(string path, Func<bool> hasEnded)
    : FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0)
{
    private const int PauseMilliseconds = 20;

    // In a derived class, FileStream's other reads call this one.
    public override int Read(byte[] buffer, int offset, int count)
    {
        while (true)
        {
            // Asked first: what was written before the end is then read.
            var isLast = hasEnded();
            var read = base.Read(buffer, offset, count);
            if (read > 0 || isLast) return read;
            Thread.Sleep(PauseMilliseconds);
        }
    }
}
