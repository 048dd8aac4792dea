using System.Globalization;
using System.Runtime.CompilerServices;
using CsCheck;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests;

/// <summary>Gives every property the same cases in every run. CsCheck's own seed fixes only the first case.
/// </summary>
/// <remarks>The compiler prefers these methods to CsCheck's, because all tests are inside this namespace.
/// <c>PROPERTY_SEED</c> chooses other cases, and <c>PROPERTY_TIMES</c> multiplies their number.</remarks>
public static class SeededProperties
{
    private const long Cases = 100;

    private static readonly ulong Seed = (ulong)Setting("PROPERTY_SEED");
    private static readonly long Times = Setting("PROPERTY_TIMES");

    public static void Sample<T>(
        this Gen<T> gen, Action<T> assert, long iter = Cases, [CallerMemberName] string test = "")
    {
        if (Check.Seed is not null)
        {
            Check.Sample(gen, assert, iter: iter, threads: 1);
            return;
        }

        var pcg = new PCG(1, (ulong)Rng.Stream(Seed, test).Below(int.MaxValue));
        for (var i = 0L; i < iter * Times; i++)
        {
            var seed = pcg.ToString();
            var value = gen.Generate(pcg, null, out _);
            try
            {
                assert(value);
            }
            catch (Exception)
            {
                // CsCheck repeats the case, looks for a smaller one, and throws with its seed.
                Check.Sample(gen, assert, seed: seed, iter: iter, threads: 1);
                throw;
            }
        }
    }

    public static void Sample<T>(
        this Gen<T> gen, Func<T, bool> holds, long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(value => Assert.True(holds(value)), iter, test);

    public static void Sample<T1, T2>(
        this Gen<(T1, T2)> gen, Action<T1, T2> assert,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => assert(v.Item1, v.Item2), iter, test);

    public static void Sample<T1, T2>(
        this Gen<(T1, T2)> gen, Func<T1, T2, bool> holds,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => holds(v.Item1, v.Item2), iter, test);

    public static void Sample<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Action<T1, T2, T3> assert,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3), iter, test);

    public static void Sample<T1, T2, T3>(
        this Gen<(T1, T2, T3)> gen, Func<T1, T2, T3, bool> holds,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => holds(v.Item1, v.Item2, v.Item3), iter, test);

    public static void Sample<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> gen, Action<T1, T2, T3, T4> assert,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4), iter, test);

    public static void Sample<T1, T2, T3, T4>(
        this Gen<(T1, T2, T3, T4)> gen, Func<T1, T2, T3, T4, bool> holds,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => holds(v.Item1, v.Item2, v.Item3, v.Item4), iter, test);

    public static void Sample<T1, T2, T3, T4, T5>(
        this Gen<(T1, T2, T3, T4, T5)> gen, Action<T1, T2, T3, T4, T5> assert,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5), iter, test);

    public static void Sample<T1, T2, T3, T4, T5, T6>(
        this Gen<(T1, T2, T3, T4, T5, T6)> gen, Action<T1, T2, T3, T4, T5, T6> assert,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5, v.Item6), iter, test);

    public static void Sample<T1, T2, T3, T4, T5, T6, T7>(
        this Gen<(T1, T2, T3, T4, T5, T6, T7)> gen, Action<T1, T2, T3, T4, T5, T6, T7> assert,
        long iter = Cases, [CallerMemberName] string test = "") =>
        gen.Sample(v => assert(v.Item1, v.Item2, v.Item3, v.Item4, v.Item5, v.Item6, v.Item7), iter, test);

    private static long Setting(string name) =>
        long.Parse(Environment.GetEnvironmentVariable(name) ?? "1", CultureInfo.InvariantCulture);
}
