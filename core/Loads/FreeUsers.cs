using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Loads;

/// <summary>The users of a rate that wait for a run.</summary>
/// <remarks>Users with a session take turns, so that all their accounts get load. Of the others, the one that
/// was free last comes first, so that few connections are needed.</remarks>
internal sealed class FreeUsers
{
    // By when their last run began. Those who have had none come first.
    private readonly UserQueue _withSession = new();
    private readonly SortedMap<int, long> _turns = [];

    // Those that need no new connection, and those that do.
    private readonly Stack<LoadUser> _open = new();
    private readonly Stack<LoadUser> _closed = new();
    private long _turn;

    public int Count => _withSession.Count + _open.Count + _closed.Count;

    /// <summary>Whether the next user needs no new connection.</summary>
    public bool IsNextOpen => _withSession.Count > 0 ? _withSession.First.IsOpen : _open.Count > 0;

    public void Add(LoadUser user)
    {
        if (user.HasSession) _withSession.Add(user, _turns.GetValueOrDefault(user.Number));
        else (user.IsOpen ? _open : _closed).Push(user);
    }

    /// <summary>The user whose turn it is among those with a session; null if none has one.</summary>
    public LoadUser? TakeWithSession()
    {
        while (_withSession.Count > 0)
        {
            var user = _withSession.Take();
            if (user.HasSession) return user;
            Add(user);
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
        if (user.Session is not null) _turns[user.Number] = ++_turn;
    }
}
