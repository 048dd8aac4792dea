using Hyperscale.Det.Load.Meters;
using Hyperscale.Det.Shell.Load.Generator.Http;
using Hyperscale.Det.Shell.Load.Generator.Sockets;
using Hyperscale.Det.Shell.Platform.Ports;

namespace Hyperscale.Det.Shell.Load.Generator.Loop;

/// <summary>Reaches the server through an HTTP proxy.</summary>
internal sealed partial class Link
{
    // Then others have their turn.
    private const int TunnelReadsMax = 256;

    private readonly ProxyRoute? _route;
    private bool _needsTunnel;
    private ResponseReader? _tunnelResponse;

    // The last look-up of the server that found nothing.
    private AddressList? _missed;

    /// <summary>Not null if the other end is a proxy that reads each request and passes it on.</summary>
    public ProxyRoute? Forwarding => _needsTunnel ? null : _route;

    private bool IsServerForbidden =>
        _route?.Guard?.Current is { IsForbidden: true } or { IsPartlyForbidden: true };

    // False if it has to wait for the server's name, or has ended.
    private bool PassesGuard()
    {
        if (_route?.Guard is not { } guard) return true;
        if (guard.Current is not { } addresses || addresses == _missed) return false;
        if (addresses.IsForbidden || addresses.IsPartlyForbidden) Refuse(RequestErrors.NotAllowed);
        else if (!addresses.IsEmpty) return true;
        else
        {
            _missed = addresses;
            Fail(RequestErrors.NameNotResolved);
        }

        return false;
    }

    private void FailToReach(string error) => Fail(_route is null ? error : RequestErrors.OfProxy(error));

    private void AskForTunnel()
    {
        _stage = Stage.Tunnelling;
        // The tunnel begins right after the head, whatever that says of a body.
        (_tunnelResponse ??= new ResponseReader()).Begin(isToHead: true);
        Send(_route!.Connect);
        WatchUnsent();
    }

    private void ReadTunnelResponse()
    {
        WatchUnsent();
        // Only a server of HTTP/2 without TLS speaks first. Its bytes must stay in the socket.
        var room = !_origin.IsTls && Offer == HttpOffer.Http2 ? _loop.Buffer.AsSpan(0, 1) : _loop.Buffer;
        for (var reads = 0; reads < TunnelReadsMax; reads++)
        {
            var received = _wire!.Receive(room);
            NoteArrival();
            if (received == SocketResults.WouldWait) return;
            if (received <= 0)
            {
                FailToReach(RequestErrors.NoAnswer);
                return;
            }

            var progress = _tunnelResponse!.Read(room[..received], out var used);
            if (progress == ResponseProgress.Partial) continue;
            var status = _tunnelResponse.Status;
            if (progress != ResponseProgress.Complete) FailToReach(RequestErrors.Invalid);
            else if (status is < 200 or > 299) Fail(RequestErrors.ProxyRefused(status));
            else if (used < received || HasUnsent) FailToReach(RequestErrors.Invalid);
            else OnReached();
            return;
        }
    }
}
