using Hyperscale.Det.Shell.Generator.Loop;

namespace Hyperscale.Det.Shell.Generator.Plans;

/// <summary>The users of a rate that wait for a run.</summary>
/// <remarks>Users with a session take turns, so that all their accounts get load. Of the others, the one that
/// was free last comes first, so that few connections are needed.</remarks>
internal sealed class FreeUsers
{
    // By when their last run began. Those who have had none come first.
    private readonly PriorityQueue<LoadUser, long> _withSession = new();
    private readonly Dictionary<LoadUser, long> _turns = [];

    // Those that need no new connection, and those that do.
    private readonly Stack<LoadUser> _open = new();
    private readonly Stack<LoadUser> _closed = new();
    private long _turn;

    public int Count => _withSession.Count + _open.Count + _closed.Count;

    /// <summary>Whether the next user needs no new connection.</summary>
    public bool IsNextOpen => _withSession.TryPeek(out var user, out _) ? user.IsOpen : _open.Count > 0;

    public void Add(LoadUser user, long now)
    {
        if (user.HasSession(now)) _withSession.Enqueue(user, _turns.GetValueOrDefault(user));
        else (user.IsOpen ? _open : _closed).Push(user);
    }

    /// <summary>The user whose turn it is among those with a session; null if none has one.</summary>
    public LoadUser? TakeWithSession(long now)
    {
        while (_withSession.TryDequeue(out var user, out _))
        {
            if (user.HasSession(now)) return user;
            Add(user, now);
        }

        return null;
    }

    /// <summary>A user that has no session, or needs none; null if there is none.</summary>
    /// <param name="mayConnect">Whether it may need a new connection.</param>
    public LoadUser? TakeOther(bool mayConnect) =>
        _open.TryPop(out var user) || (mayConnect && _closed.TryPop(out user)) ? user : null;

    /// <summary>The user begins a run, so all others come before its next one.</summary>
    public void OnRun(LoadUser user)
    {
        if (user is ISessionUser { Session: not null }) _turns[user] = ++_turn;
    }
}
