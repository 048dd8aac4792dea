using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A Kalman filter for one value that drifts randomly and is measured with noise (Kalman 1960, in
/// one dimension).</summary>
/// <remarks>The first sample is the estimate, with the variance of the measurement. Then, for each sample: P'
/// = P + Q, K = P' / (P' + R), x += K (z - x), P = (1 - K) P'. It allocates no memory.</remarks>
/// <param name="processNoise">Q: variance of the drift between two samples, in the squared unit; above
/// 0.</param>
/// <param name="measurementNoise">R: variance of a measurement, in the squared unit; above 0.</param>
[Fingerprinted]
public partial struct ScalarKalmanFilter(double processNoise, double measurementNoise)
{
    private readonly double _processNoise = processNoise;
    private readonly double _measurementNoise = measurementNoise;

    /// <summary>x; 0 before the first sample.</summary>
    public double Estimate { get; private set; }

    /// <summary>P: variance of the estimate; 0 before the first sample.</summary>
    public double Variance { get; private set; }

    /// <summary>Standard deviation of the estimate.</summary>
    public readonly double Uncertainty => Math.Sqrt(Variance);

    /// <summary>K of the newest sample: its weight in the estimate, above 0 to 1.</summary>
    public double Gain { get; private set; }

    /// <summary>z - x of the newest sample; 0 for the first.</summary>
    public double Innovation { get; private set; }

    /// <summary>P' + R of the newest sample: the expected square of its innovation.</summary>
    public double InnovationVariance { get; private set; }

    public long Samples { get; private set; }

    /// <summary>Adds a sample; false if it is negative or not a number.</summary>
    public bool Update(double sample)
    {
        if (!IsSample(sample)) return false;
        Step(sample, _processNoise, _measurementNoise);
        return true;
    }

    /// <summary>Whether the filter accepts the value: 0 to <see cref="SampleMax"/>.</summary>
    internal static bool IsSample(double sample) => sample is >= 0 and <= SampleMax;

    /// <summary>Squares of larger values would overflow.</summary>
    internal const double SampleMax = 1e18;

    /// <summary>Adds a sample with its own noise settings.</summary>
    internal void Step(double sample, double processNoise, double measurementNoise)
    {
        if (Samples++ == 0)
        {
            (Estimate, Variance, Gain) = (sample, measurementNoise, 1);
            InnovationVariance = measurementNoise;
            return;
        }

        var predicted = Variance + processNoise;
        InnovationVariance = predicted + measurementNoise;
        Gain = predicted / InnovationVariance;
        Innovation = sample - Estimate;
        Estimate += Gain * Innovation;
        Variance = (1 - Gain) * predicted;
    }
}
