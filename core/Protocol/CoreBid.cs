using Hyperscale.Det.Jobs;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Scheduling;
using Hyperscale.Det.Wire;

namespace Hyperscale.Det.Protocol;

/// <summary>Free cores of a datacenter that a workflow of a waiting job is about to get.</summary>
/// <param name="Cores">On each of the workers.</param>
public readonly record struct CoreBid(string Datacenter, WallTime Submitted, int Cores, int Workers)
{
    /// <summary>Limit for the bids in one message.</summary>
    public const int CountMax = 1024;

    public CoreNeed Need => new(Cores, Workers);

    public static IEnumerable<CoreBid> For(
        string datacenter, WallTime submitted, IEnumerable<CoreNeed> needs) =>
        needs.Select(need => new CoreBid(datacenter, submitted, need.Cores, need.Workers));

    public static void Write(FieldWriter writer, CoreBid bid)
    {
        writer.Text(1, bid.Datacenter);
        writer.Number(2, bid.Submitted.UnixMilliseconds);
        writer.Number(3, bid.Cores);
        writer.Number(4, bid.Workers);
    }

    public static CoreBid Read(ref FieldReader reader)
    {
        var bid = new CoreBid("", default, Cores: 1, Workers: 1);
        while (reader.Next(out var field))
        {
            bid = field switch
            {
                1 => bid with { Datacenter = reader.Text("datacenter", JobLimits.NameLengthMax) },
                2 => bid with { Submitted = new WallTime(reader.Number("submitted")) },
                3 => bid with { Cores = reader.Integer("cores", 1, JobLimits.CoresMax) },
                4 => bid with { Workers = reader.Integer("workers", 1, ProtocolLimits.WorkersMax) },
                _ => bid,
            };
        }

        return bid;
    }
}
