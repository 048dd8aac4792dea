using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Decisions.ResourceGuards;

/// <summary>A <see cref="ScalarKalmanFilter"/> that adapts its noise settings to the measured errors
/// (innovation based adaptation, Mehra 1970).</summary>
/// <remarks>Compares the mean square of the last <see cref="Window"/> innovations with the expected value.
/// (The variance would not show a constant lag.) If it is too high, R rises, or Q if the errors have had one
/// sign for a while, because then the value is moving. If it is too low, R falls. Both stay between a tenth
/// and ten times their first value, and Q returns to its first value when nothing moves. An update allocates
/// no memory.</remarks>
[Fingerprinted]
public sealed partial class AdaptiveKalmanFilter
{
    /// <summary>How many innovations are compared.</summary>
    public const int Window = 20;

    /// <summary>Adaptation starts with this many.</summary>
    public const int WindowMin = 10;

    /// <summary>This many errors with one sign are a trend. By chance that happens once in 64
    /// times.</summary>
    public const int TrendLength = 7;

    private const double StepFactor = 1.1;
    private const double RatioHigh = 1.2;
    private const double RatioLow = 0.8;
    private const double BoundFactor = 10;

    [NotInFingerprint("a setting")]
    private readonly double _firstProcessNoise;
    [NotInFingerprint("a setting")]
    private readonly double _firstMeasurementNoise;
    [NotInFingerprint("a setting")]
    private readonly bool _isRelative;

    // Squared innovations.
    private readonly double[] _squares = new double[Window];
    private ScalarKalmanFilter _filter;
    private double _sum;
    private int _next;
    private int _count;
    private int _run;
    private bool _isRising;

    /// <param name="processNoise">Q at the start.</param>
    /// <param name="measurementNoise">R at the start.</param>
    /// <param name="isRelative">Whether the noise is in percent of the value instead of its unit, for values
    /// of any size such as bytes.</param>
    public AdaptiveKalmanFilter(double processNoise, double measurementNoise, bool isRelative = false)
    {
        Invariant.Holds(processNoise > 0 && measurementNoise > 0);
        (_firstProcessNoise, _firstMeasurementNoise) = (processNoise, measurementNoise);
        (ProcessNoise, MeasurementNoise) = (processNoise, measurementNoise);
        _isRelative = isRelative;
    }

    /// <summary>0 before the first sample.</summary>
    public double Estimate => _filter.Estimate;

    /// <summary>Standard deviation of the estimate.</summary>
    public double Uncertainty => _filter.Uncertainty;

    /// <summary>The current Q.</summary>
    public double ProcessNoise { get; private set; }

    /// <summary>The current R.</summary>
    public double MeasurementNoise { get; private set; }

    public long Samples => _filter.Samples;

    /// <summary>How many values were refused: negative or not a number.</summary>
    public long Refused { get; private set; }

    /// <summary>Adds a sample; false if it is refused.</summary>
    public bool Update(double sample)
    {
        if (!ScalarKalmanFilter.IsSample(sample))
        {
            Refused++;
            return false;
        }

        var unit = _isRelative ? Math.Max(1, Math.Max(sample, _filter.Estimate) * 0.01) : 1;
        var square = unit * unit;
        _filter.Step(sample, ProcessNoise * square, MeasurementNoise * square);
        if (_filter.Samples == 1) return true;
        Note(_filter.Innovation * _filter.Innovation / square);
        if (_count >= WindowMin) Adapt(_sum * square / (_filter.InnovationVariance * _count));
        return true;
    }

    public void CheckInvariants()
    {
        Invariant.Holds(IsWithin(ProcessNoise, _firstProcessNoise));
        Invariant.Holds(IsWithin(MeasurementNoise, _firstMeasurementNoise));
        Invariant.Holds(double.IsFinite(Estimate) && Estimate >= 0);
        Invariant.Holds(_filter.Variance >= 0);
    }

    private static bool IsWithin(double noise, double first) =>
        noise >= first / (BoundFactor * 1.000001) && noise <= first * BoundFactor * 1.000001;

    private void Note(double square)
    {
        _sum += square - _squares[_next];
        _squares[_next] = square;
        if (_count < Window) _count++;
        if (++_next == Window)
        {
            _next = 0;
            // Recompute the sum once per round, because differences accumulate rounding errors.
            _sum = 0;
            foreach (var item in _squares) _sum += item;
        }

        var isRising = _filter.Innovation > 0;
        _run = isRising == _isRising ? _run + 1 : 1;
        _isRising = isRising;
    }

    private void Adapt(double ratio)
    {
        var isTrend = ratio > RatioHigh && _run >= TrendLength;
        ProcessNoise = isTrend
            ? Math.Min(ProcessNoise * StepFactor, _firstProcessNoise * BoundFactor)
            : Math.Max(ProcessNoise / StepFactor, Math.Min(ProcessNoise, _firstProcessNoise));
        if (isTrend) return;
        if (ratio > RatioHigh)
            MeasurementNoise = Math.Min(MeasurementNoise * StepFactor, _firstMeasurementNoise * BoundFactor);
        else if (ratio < RatioLow)
            MeasurementNoise = Math.Max(MeasurementNoise / StepFactor, _firstMeasurementNoise / BoundFactor);
    }
}
