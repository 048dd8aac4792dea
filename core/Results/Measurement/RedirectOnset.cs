namespace Hyperscale.Det.Results.Measurement;

/// <summary>Notices that a step begins to get redirects during a load. A lost session often shows only in
/// that.</summary>
internal struct RedirectOnset
{
    // By chance, so many redirects are missing in one of 20,000 loads.
    private const int ExpectedMin = 10;
    private const int RedirectsMin = 5;

    // The other responses before the first redirect, and since.
    private long _before;
    private long _since;

    public long Redirects { get; private set; }

    /// <summary>Whether most responses since the first redirect are redirects.</summary>
    public readonly bool IsLasting => Redirects > _since;

    public void See(bool isRedirect)
    {
        if (isRedirect) Redirects++;
        else if (Redirects == 0) _before++;
        else _since++;
    }

    /// <param name="areFollowed">Whether the step also saw the response to which each redirect led.</param>
    public readonly bool HasBegunLate(bool areFollowed)
    {
        var requests = areFollowed ? Math.Max(Redirects, _since) : Redirects + _since;
        return Redirects >= RedirectsMin && (Int128)_before * Redirects >= (Int128)ExpectedMin * requests;
    }
}
