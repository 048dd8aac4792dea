using System.Diagnostics;
using System.Globalization;
using Hyperscale.Det.Shell.Platform.Linux;

namespace Hyperscale.Det.Benchmarks;

/// <summary>What a generator made of one turn.</summary>
/// <param name="BusyShare">How much of its core nginx has used.</param>
internal sealed record LoadTurn(double PerSecond, double CpuMicroseconds, double BusyShare);

/// <summary>A generator that keeps its connections, and is stopped by a signal between its turns.</summary>
/// <remarks>So a turn can be much shorter than the second that wrk takes at least. A virtual machine changes
/// its speed within seconds.</remarks>
internal sealed class PausedGenerator : IDisposable
{
    /// <summary>The duration that its load must have. It is killed long before.</summary>
    public const int Seconds = 3000;

    private static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(30);

    private readonly Nginx _nginx;
    private readonly Task _load;
    private readonly int _id;

    /// <param name="generate">Starts the program with the launcher that it gets.</param>
    /// <param name="warmUp">Is long enough to open all connections.</param>
    public PausedGenerator(
        Nginx nginx, Launcher launcher, Func<Launcher, LoadFigures> generate, TimeSpan warmUp)
    {
        var idFile = Path.GetTempFileName();
        (_nginx, _load) = (nginx, Task.Run(() => generate(launcher.WritingIdTo(idFile))));
        // Meanwhile nginx finishes the requests of the generator that was stopped last.
        Await(() => File.ReadAllText(idFile) != "", "does not start");
        _id = int.Parse(File.ReadAllText(idFile), CultureInfo.InvariantCulture);
        var before = nginx.Requests;
        File.Delete(idFile);
        Await(() => nginx.Requests > before, "sends no request");
        Thread.Sleep(warmUp);
        NativeProcess.Signal(_id, NativeProcess.SignalStop);
    }

    public LoadTurn Take(TimeSpan length)
    {
        if (_load.Wait(TimeSpan.Zero)) throw new InvalidOperationException("a generator has ended");
        return _nginx.Watch(() =>
        {
            var (cpu, clock) = (KernelAccount.CpuTime(_id), Stopwatch.StartNew());
            NativeProcess.Signal(_id, NativeProcess.SignalContinue);
            Thread.Sleep(length);
            NativeProcess.Signal(_id, NativeProcess.SignalStop);
            return (clock.Elapsed, KernelAccount.CpuTime(_id) - cpu);
        });
    }

    public void Dispose()
    {
        if (!_load.IsCompleted) NativeProcess.Signal(_id, NativeProcess.SignalKill);
        // The load fails by that signal.
        Task.WaitAny(_load);
    }

    private void Await(Func<bool> condition, string fault)
    {
        var clock = Stopwatch.StartNew();
        do
        {
            if (!_load.Wait(TimeSpan.FromMilliseconds(50)) && clock.Elapsed < StartsWithin) continue;
            if (_id != 0) Dispose();
            throw new InvalidOperationException($"a generator {fault}");
        }
        while (!condition());
    }
}
