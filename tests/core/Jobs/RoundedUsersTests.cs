using System.Text;
using CsCheck;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Nodes;
using Hyperscale.Det.Results;
using Hyperscale.Det.Tests.Core.Nodes.Gates;

namespace Hyperscale.Det.Tests.Core.Jobs;

public sealed class RoundedUsersTests
{
    [Theory]
    [InlineData(15, 50, 30, "8 4 3")]
    [InlineData(5, 50, 30, "3 1 1")]
    [InlineData(3, 34, 33, "1 1 1")]
    public void A_small_share_does_not_lose_its_users(int users, int a, int b, string parts) =>
        Assert.Equal(parts, string.Join(' ', UsersOf(Read(users, a, b))));

    [Fact]
    public void Each_part_is_less_than_one_user_from_its_share() =>
        Gen.Select(Gen.Int[10, 60], Gen.Int[10, 45], Gen.Int[10, 45]).Sample((users, a, b) =>
        {
            var job = Read(users, a, b);

            Assert.Equal(users, UsersOf(job).Sum());
            Assert.All(UsersOf(job), (own, part) => Assert.InRange(
                (own * 1_000_000) - (users * job.Datacenters.MillionthsOf(part)), -999_999, 999_999));
        });

    [Fact]
    public void A_stored_job_keeps_its_parts()
    {
        var job = Read(15, 50, 30);

        Assert.Equal(
            [8, 5, 2], UsersOf(job with { Datacenters = job.Datacenters with { RoundsUsers = false } }));
    }

    [Fact]
    public void Gates_of_this_release_store_the_rounded_parts()
    {
        var datacenters = "abc".Select(name => new DatacenterTopology($"{name}", [NodeId.Of($"{name}/m")]));
        var bench = new GateBench(GateBench.OneGate with { Datacenters = [.. datacenters] });

        var job = bench.Submit(Read(15, 50, 30));

        Assert.Equal([8, 4, 3], UsersOf(bench.Job(job).Spec));
    }

    private static IEnumerable<long> UsersOf(JobSpec job) => Enumerable.Range(0, 3)
        .Select(slot => MovedPart.WorkflowsOf(job, slot, null)[0]).Select(one => one.OwnOf(one.Vus!.Value));

    private static JobSpec Read(int users, int a, int b) => JobSpecReader.Read(Encoding.UTF8.GetBytes($$"""
        { "name": "j", "datacenters": { "shares": { "a": "{{a}}%", "b": "{{b}}%", "c": "{{100 - a - b}}%" } },
          "workflows": [{ "name": "w", "kind": "http", "vus": {{users}}, "duration": "1s",
            "http": { "url": "http://h/" } }] }
        """), null, [])!;
}
