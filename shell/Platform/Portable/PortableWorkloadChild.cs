using System.Collections.Concurrent;
using System.Diagnostics;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Platform.Portable;

/// <summary>Orders come in on its standard input, and reports leave on its standard output.</summary>
internal sealed class PortableWorkloadChild : IWorkloadChild
{
    // The renewals of its lease for about an hour.
    private const int OrdersMax = 4096;

    private readonly Process _process;

    // .NET's pipes cannot refuse a write, so a thread does the waiting.
    private readonly BlockingCollection<byte[]> _orders = new(OrdersMax);

    public PortableWorkloadChild(Process process)
    {
        (_process, Id) = (process, process.Id);
        (Reports, Output) = (process.StandardOutput.BaseStream, process.StandardError.BaseStream);
        var input = process.StandardInput.BaseStream;
        new Thread(() => Write(input)) { IsBackground = true, Name = "orders" }.Start();
        // On Windows, the command of a killed supervisor would hold the reports open.
        process.Exited += (_, _) => Kill();
        process.EnableRaisingEvents = true;
    }

    public int Id { get; }

    public Stream Reports { get; }

    public Stream Output { get; }

    public void Order(byte[] order) => Tell(order);

    public void Tell(byte[] order) => _orders.TryAdd(order);

    // .NET kills them only together with it.
    public int KillDescendants() => 0;

    public void Kill() => PortableChildren.KillTree(_process);

    public void AwaitEnd()
    {
        _process.WaitForExit();
        Kill();
    }

    public int Reap() => _process.ExitCode;

    public void Dispose()
    {
        _orders.CompleteAdding();
        Reports.Dispose();
        _process.Dispose();
    }

    private void Write(Stream input)
    {
        try
        {
            using (input)
            {
                foreach (var order in _orders.GetConsumingEnumerable())
                {
                    input.Write(order);
                    input.Flush();
                }
            }
        }
        // It has ended already, and the thread that reads its reports is about to learn so.
        catch (IOException)
        {
        }
    }
}
