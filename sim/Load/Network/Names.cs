using System.Globalization;
using System.Net;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Network;

/// <summary>The name server. Its addresses are of the ranges for examples.</summary>
internal sealed class Names(NetworkPlan plan, FaultTimes faults, Agenda agenda)
{
    public static readonly string ProxyHost = LoadJob.Proxy.Split(':')[0];

    // The last byte of an address is the number of its name, times this, and its own number.
    private const int AddressesMax = 16;

    private static readonly string[] All = [.. LoadJob.Hosts, ProxyHost];

    private int _lookUps;

    public static int PortOf(string host) =>
        host == ProxyHost ? int.Parse(LoadJob.Proxy.Split(':')[1], CultureInfo.InvariantCulture) : 80;

    /// <summary>The name that has or had an address, and which of its addresses that is.</summary>
    public static (string Host, int Address)? OwnerOf(IPAddress address)
    {
        var last = address.GetAddressBytes()[^1];
        return last / AddressesMax < All.Length && (address.Equals(V4(last)) || address.Equals(V6(last)))
            ? (All[last / AddressesMax], last % AddressesMax)
            : null;
    }

    /// <summary>None if the look-up fails.</summary>
    public IPAddress[] LookUp(string name)
    {
        var start = Array.IndexOf(All, name) * AddressesMax;
        if (start < 0 || faults.Has(LoadFaultKind.NamesFail)) return [];
        var first = start + faults.Of(LoadFaultKind.NamesMove).Count(move => move.From <= agenda.Now);
        var turn = plan.RotatesAddresses ? _lookUps++ : 0;
        var found = Enumerable.Range(turn, plan.Addresses).Select(i => V4(first + (i % plan.Addresses)));
        return plan.HasSecondFamily ? [.. found, V6(start + AddressesMax - 1)] : [.. found];
    }

    private static IPAddress V4(int last) => new([192, 0, 2, (byte)last]);

    private static IPAddress V6(int last) => new([0x20, 0x01, 0x0D, 0xB8, .. new byte[11], (byte)last]);
}
