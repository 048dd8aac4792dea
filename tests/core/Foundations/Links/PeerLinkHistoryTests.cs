using System.Diagnostics;
using CsCheck;
using Hyperscale.Det.Foundations.Links;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Tests.Core.Foundations.Links;

public sealed class PeerLinkHistoryTests
{
    private static readonly LinkConfig Config = LinkConfig.For(Duration.FromSeconds(9));

    private enum Move
    {
        Message,
        Call,
        Connect,
        Fail,
        PeerConnects,
        InboundEnds,
        Write,
        Break,
        HangUp,
    }

    [Fact]
    public void After_any_history_no_message_stays_behind_and_every_loss_is_reported() =>
        Gen.Select(Gen.Enum<Move>(), Gen.Int[0, 1500]).Array[1, 60].Sample(
            steps =>
            {
                var host = new Host();
                foreach (var (move, milliseconds) in steps)
                {
                    host.Make(move);
                    host.Pass(Duration.FromMilliseconds(milliseconds));
                }

                host.Close();
            },
            iter: 200);

    /// <summary>Holds the true state of the queue and the connections.</summary>
    private sealed class Host : IInboundView
    {
        private readonly PeerLink _link;
        private readonly List<LinkInput.Sent> _queue = [];
        private Instant _now = Instant.Zero;
        private Instant? _inboundAt;
        private bool _isDialing;
        private bool _isConnected;
        private bool _hasSent;
        private bool _isLossUntold;
        private bool _isStopped;

        public Host() => _link = new PeerLink(Config, this, new Rng(1));

        public Duration? SilentFor => _now - _inboundAt;

        public void Make(Move move)
        {
            switch (move)
            {
                case Move.Message or Move.Call: Step(new LinkInput.Sent(move == Move.Call)); break;
                case Move.Connect or Move.Fail:
                    if (!_isDialing) break;
                    (_isDialing, _isConnected) = (false, move == Move.Connect);
                    Step(_isConnected ? new LinkInput.Connected() : new LinkInput.DialFailed());
                    break;
                case Move.PeerConnects:
                    _inboundAt = _now;
                    Step(new LinkInput.PeerConnected());
                    break;
                case Move.InboundEnds: _inboundAt = null; break;
                case Move.Write:
                    if (!_isConnected) break;
                    _hasSent |= _queue.Count > 0;
                    _queue.Clear();
                    break;
                case Move.Break or Move.HangUp:
                    if (!_isConnected) break;
                    (_isLossUntold, _hasSent, _isConnected) = (_hasSent, false, false);
                    Step(new LinkInput.Ended(HasSent: _isLossUntold, IsBroken: move == Move.Break));
                    break;
                default: throw new UnreachableException($"unhandled {move}");
            }
        }

        public void Pass(Duration time)
        {
            _now += time;
            Step(new LinkInput.Tick());
        }

        public void Close()
        {
            Step(new LinkInput.Closed());
            Make(Move.Fail);
            Make(Move.Break);
            Assert.True(_isStopped);
        }

        private void Step(LinkInput input)
        {
            var outbox = new Outbox<LinkEffect>();
            if (_link.Step(input, _now, outbox) == LinkVerdict.Accepted && input is LinkInput.Sent sent)
                _queue.Add(sent);
            foreach (var effect in outbox) CarryOut(effect);

            _link.CheckInvariants();
            Assert.False(_isLossUntold);
            var hasNextTry = _isDialing || _isConnected || _link.NextDeadline <= _now + Config.BackoffMax;
            Assert.True(_queue.Count == 0 || hasNextTry);
        }

        private void CarryOut(LinkEffect effect)
        {
            Assert.Equal(effect == LinkEffect.CancelDial, _isDialing);
            Assert.False(_isConnected || _isStopped);
            switch (effect)
            {
                case LinkEffect.Dial: _isDialing = true; break;
                case LinkEffect.CancelDial: break;
                case LinkEffect.UseInbound:
                    Assert.NotNull(_inboundAt);
                    (_inboundAt, _isConnected) = (null, true);
                    break;
                case LinkEffect.DropQueue:
                    _isLossUntold |= _queue.Exists(message => !message.IsCall);
                    _queue.Clear();
                    break;
                case LinkEffect.ReportLoss: _isLossUntold = false; break;
                case LinkEffect.Stop: _isStopped = true; break;
                default: throw new UnreachableException($"unhandled {effect}");
            }
        }
    }
}
