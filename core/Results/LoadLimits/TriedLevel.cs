using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Results.LoadLimits;

/// <summary>A level that the search has tried.</summary>
[Fingerprinted]
internal readonly partial record struct TriedLevel(long Level, LoadVerdict Verdict);
