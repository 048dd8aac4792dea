using System.Globalization;
using System.Text;

namespace Hyperscale.Det.Shell.Load.Generator.Sockets;

/// <summary>The names of which a server's certificate must have one. They differ if a request has a Host
/// header of its own.</summary>
/// <param name="Asked">The handshake tells it to the server (SNI).</param>
internal readonly record struct ServerNames(string Asked, string Other)
{
    public static ServerNames Of(string asked, string other) => new(PlainName(asked), PlainName(other));

    // A name as SNI and certificates have it: in ASCII, and without a dot or an IPv6 zone at its end.
    private static string PlainName(string name)
    {
        name = name.Split('%')[0].TrimEnd('.');
        try
        {
            return Ascii.IsValid(name) ? name : new IdnMapping().GetAscii(name);
        }
        // No certificate has such a name.
        catch (ArgumentException)
        {
            return "";
        }
    }
}
