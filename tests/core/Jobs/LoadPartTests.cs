using CsCheck;
using Hyperscale.Det.Jobs;

namespace Hyperscale.Det.Tests.Core.Jobs;

public sealed class LoadPartTests
{
    private static readonly Gen<List<LoadPart>> Parts = Gen.Int[1000, 1_000_000].List[1, 8]
        .Select(weights => weights.Select((_, index) => new LoadPart(index, weights)).ToList());

    [Fact]
    public void The_parts_add_up_exactly_and_are_near_their_shares() =>
        Gen.Select(Parts, Gen.Long[0, 1L << 40]).Sample((parts, all) =>
        {
            Assert.Equal(all, parts.Sum(part => part.Of(all)));
            foreach (var part in parts)
            {
                var exact = (decimal)all * part.Weights[part.Index] / part.Weights.Sum();
                Assert.InRange(part.Of(all) - exact, -part.Index, 1);
            }
        });

    [Fact]
    public void Each_number_belongs_to_one_part() => Gen.Select(Parts, Gen.Int[0, 500]).Sample((parts, all) =>
    {
        var numbers =
            from part in parts
            from own in Enumerable.Range(0, (int)part.Of(all))
            select (int)part.NumberOf(own);

        Assert.Equal(Enumerable.Range(0, all), numbers.Order());
    });
}
