using System.Text;
using Hyperscale.Det.Kernel;
using Hyperscale.Det.Sim.Load.Log;

namespace Hyperscale.Det.Sim.Load.Browsing;

/// <summary>A site whose links, forms and redirects lead to any host, as in a copy of production.</summary>
/// <remarks>Each of them leads to <see cref="Order"/>. The site counts what it has offered.</remarks>
internal sealed class StraySite(ulong seed) : ISite
{
    public const string Login = "/login";
    public const string Page = "/page";
    public const string Order = "/order";

    /// <summary>Redirects with the method and the body.</summary>
    public const string Moved = "/moved";

    /// <summary>Redirects to <see cref="Landing"/> on the unnamed host.</summary>
    public const string Away = "/away";

    public const string Landing = "/landing";

    private readonly Rng _rng = Rng.Stream(seed, "stray");

    public static string OwnHost => LoadJob.Hosts[0];

    public static string ListedHost => LoadJob.Hosts[1];

    public static string UnnamedHost => LoadJob.Hosts[2];

    /// <summary>How often it has led a user to a host that the job names.</summary>
    public int AllowedOrders { get; private set; }

    /// <summary>The same for the unnamed host.</summary>
    public int ForbiddenOrders { get; private set; }

    public SiteResponse Respond(SiteRequest request, Instant now) => request.Target.Split('?')[0] switch
    {
        Page => Html($"<img src=//{ListedHost}/logo><img src=//{UnnamedHost}/logo>{DrawControl()}"),
        Moved => Redirect(_rng.Pick([307, 308]), $"http://{Offer(_rng.Pick(LoadJob.Hosts))}{Order}"),
        Away => Redirect(302, $"http://{UnnamedHost}{Landing}"),
        Landing => Html(Form(Offer(_rng.Pick(LoadJob.Hosts)), request.Host)),
        _ => Whole("application/json", """{"v":"from-a-response"}"""),
    };

    public IReadOnlyList<SitePiece> Reply(SiteRequest handshake, byte[] message, Instant now) => [];

    private static string Form(string host, string hostOfPage) =>
        $"<form method=post action={(host == hostOfPage ? "" : $"//{host}")}{Order}><button id=go></form>";

    private static SiteResponse Redirect(int status, string url) => new(status, [("Location", url)], []);

    private static SiteResponse Html(string text) => Whole("text/html", text);

    private static SiteResponse Whole(string type, string body) =>
        new(200, [("Content-Type", type)], [new SitePiece(Duration.Zero, Encoding.UTF8.GetBytes(body))]);

    private string DrawControl()
    {
        var host = Offer(_rng.Pick(LoadJob.Hosts));
        return _rng.Pick(
        [
            Form(host, OwnHost),
            $"<a id=go href=http://{host}{Order}>go</a>",
            $"<form method=post action=/other><button id=go formaction=//{host}{Order}></form>",
            $"<base href=//{host}/><form action={Order}><button id=go></form>",
        ]);
    }

    private string Offer(string host)
    {
        if (host == UnnamedHost) ForbiddenOrders++;
        else AllowedOrders++;
        return host;
    }
}
