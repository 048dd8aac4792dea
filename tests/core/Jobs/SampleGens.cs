using CsCheck;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Results;
using Hyperscale.Det.Results.Measurement;

namespace Hyperscale.Det.Tests.Core.Jobs;

/// <summary>Notes and samples of failures, with few names so that merges meet equal ones.</summary>
internal static class SampleGens
{
    private static readonly Gen<string> Name = Gen.Char['a', 'f'].Array[1, 2].Select(c => new string(c));

    public static readonly Gen<NoteCount> Note =
        Gen.Select(Name, Gen.Long[0, 1000], (text, count) => new NoteCount(text, count));

    public static readonly Gen<FailureSample> Failure =
        from step in Gen.Int[0, 3].Select(i => i == 0 ? "" : $"step {i}")
        from kind in Gen.Int[500, 504]
        from after in Gen.Long[0, 20]
        from text in Name
        from isAnswered in Gen.Bool
        let bare = new FailureSample(step, $"status {kind}", new Duration(after), $"GET /{text}")
        select !isAnswered ? bare : bare with
        {
            RequestHeaders = $"A: {text}",
            Status = kind,
            Headers = $"B: {text}",
            Body = text,
            Expected = "200",
            Actual = $"{kind}",
        };

    public static readonly Gen<IReadOnlyList<NoteCount>> Notes =
        Note.List[0, 2].Select(notes => NoteCount.Merge(notes, []));

    public static readonly Gen<IReadOnlyList<FailureSample>> Failures =
        Failure.List[0, 2].Select(failures => FailureSample.Merge(failures, []));

    public static readonly Gen<IReadOnlyList<AssetStats>> Assets = (
        from file in Gen.Int[0, 3]
        from requests in Gen.Long[1, 100]
        from errors in Gen.Long[0, requests]
        select new AssetStats($"http://a.test/{file}", requests, errors, errors > 0 ? "HTTP 404" : "", 700))
        .List[0, 2].Select(AssetStats.KeepWorst);
}
