namespace Hyperscale.Det.Results;

/// <summary>What a list of jobs says about the result of an ended job. Its report says the same.</summary>
public sealed record JobEnding(JobConclusion Conclusion, long Requests, long Errors);
