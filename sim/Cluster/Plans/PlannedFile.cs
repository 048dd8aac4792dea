using System.Collections.Concurrent;
using System.Security.Cryptography;
using Hyperscale.Det.Foundations.Files;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Cluster.Plans;

/// <summary>A file that jobs bring. Its content follows from its number, so several jobs can bring the
/// same.</summary>
public static class PlannedFile
{
    public const int Count = 12;

    // Nothing, one byte, one piece, and what is beside and above it.
    private static readonly int[] Lengths =
    [
        0, 1, 4000, FileLimits.PieceBytes - 1, FileLimits.PieceBytes, FileLimits.PieceBytes + 1,
        (6 * FileLimits.PieceBytes) + 100,
    ];

    // Every submission names its files.
    private static readonly ConcurrentDictionary<int, JobFileRef> Refs = [];

    public static byte[] ContentOf(int number)
    {
        var content = new byte[Lengths[number % Lengths.Length]];
        for (var i = 0; i < content.Length; i++) content[i] = (byte)((i + (i >> 8) + number) & 0xFF);
        if (content.Length > 3) BitConverter.TryWriteBytes(content, Rng.Draw((ulong)number, "file"));
        return content;
    }

    public static JobFileRef RefOf(int number) =>
        Refs.GetOrAdd(number, static number => RefOf($"data/{number}.csv", ContentOf(number)));

    internal static JobFileRef RefOf(string name, byte[] content) =>
        new(name, Convert.ToHexStringLower(SHA256.HashData(content)), content.Length);
}
