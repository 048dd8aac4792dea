using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Sim.Load.Twins;

internal enum TroubleKind : byte
{
    Hangs, Fails, NeverDone, EmptyLists, Queues, SlowExports, RefusesLogins, DoneAfterEnd, Pauses,
    SendsAway, GoesSilent, BreaksSockets, Dies, Crawls, ForgetsSessions, LosesAssets, DropsSockets,
    UnbalancesBooks,
}

internal static class TroubleKinds
{
    /// <summary>Whether only iterations wait longer. Their polls are answered at once.</summary>
    public static bool IsInExports(this TroubleKind kind) => kind is TroubleKind.NeverDone
        or TroubleKind.Queues or TroubleKind.SlowExports or TroubleKind.DoneAfterEnd;

    public static bool IsInConnections(this TroubleKind kind) =>
        kind is TroubleKind.GoesSilent or TroubleKind.BreaksSockets;

    /// <summary>Whether it breaks a run although the log has all purchases.</summary>
    public static bool SparesPurchases(this TroubleKind kind) => kind is TroubleKind.ForgetsSessions
        or TroubleKind.LosesAssets or TroubleKind.DropsSockets or TroubleKind.UnbalancesBooks;
}

/// <summary>Makes the target of the second run do less work.</summary>
/// <param name="Page">The one that hangs or fails.</param>
/// <param name="Percent">Of the requests, exports or users. For a queue, how much capacity it lacks.</param>
/// <param name="From">Since the world began, as is <paramref name="Until"/>.</param>
internal sealed record Trouble(TroubleKind Kind, string Page, int Percent, Duration From, Duration Until)
{
    public static readonly Duration Always = Duration.FromMinutes(60);

    public override string ToString() => $"from {From} to {Until}, " + Kind switch
    {
        TroubleKind.Hangs => $"{Percent}% of the answers of page {Page} never end",
        TroubleKind.Fails => $"{Percent}% of the answers of page {Page} have status 500",
        TroubleKind.NeverDone => $"{Percent}% of the exports are never done",
        TroubleKind.Pauses => "all answers wait until this time is over",
        TroubleKind.SendsAway => $"{Percent}% of the answers of page {Page} say: retry after an hour",
        TroubleKind.GoesSilent => $"{Percent}% of the streams go silent after their second event",
        TroubleKind.BreaksSockets => $"{Percent}% of the WebSockets are closed with 1011",
        TroubleKind.EmptyLists => "all lists are empty",
        TroubleKind.DoneAfterEnd => "exports are done only when this time is over",
        TroubleKind.Queues => $"exports wait in a queue that lacks {Percent}% of the capacity",
        TroubleKind.SlowExports => "exports take five times as long",
        TroubleKind.RefusesLogins => $"{Percent}% of the users cannot log in",
        TroubleKind.Dies => "no answer ends",
        TroubleKind.Crawls => "all answers take 1.5 s",
        TroubleKind.ForgetsSessions => $"page {Page} redirects to the login",
        TroubleKind.LosesAssets => $"asset {Page} is missing",
        TroubleKind.DropsSockets => "all WebSockets are closed without a code, a second after their welcome",
        TroubleKind.UnbalancesBooks => "the books do not balance after the load",
    };
}
