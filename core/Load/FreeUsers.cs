using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Load;

/// <summary>The users of a rate that wait for a run.</summary>
/// <remarks>Users with a session take turns, so that all their accounts get load.</remarks>
/// <param name="hasAccounts">Whether the others take turns too. If not, the one that was free last comes
/// first, so that few connections are needed.</param>
internal sealed class FreeUsers(bool hasAccounts)
{
    // By when their last run began. Those who have had none come first.
    private readonly UserQueue<LoadUser> _withSession = new();
    private readonly SortedMap<int, long> _turns = [];

    // Those that need no new connection, and those that do.
    private readonly UserQueue<LoadUser> _open = new();
    private readonly UserQueue<LoadUser> _closed = new();
    private long _turn;
    private long _freed;

    public int Count => _withSession.Count + _open.Count + _closed.Count;

    /// <summary>Whether the next user needs no new connection.</summary>
    public bool IsNextOpen => _withSession.Count > 0 ? _withSession.First.IsOpen : _open.Count > 0;

    public void Add(LoadUser user)
    {
        if (user.HasSession) _withSession.Add(user, _turns.GetValueOrDefault(user.Number));
        else (user.IsOpen ? _open : _closed).Add(user, hasAccounts ? ++_freed : --_freed);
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
    public LoadUser? TakeOther(bool mayConnect)
    {
        var isClosedFirst = hasAccounts ? _closed.KeyMin < _open.KeyMin : _open.Count == 0;
        var users = mayConnect && isClosedFirst ? _closed : _open;
        return users.Count > 0 ? users.Take() : null;
    }

    /// <summary>The user begins a run, so all others come before its next one.</summary>
    public void OnRun(LoadUser user)
    {
        if (user.Session is not null) _turns[user.Number] = ++_turn;
    }
}
