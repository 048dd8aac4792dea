---- MODULE PerJobVsrTrace ----
(* Follows one ledger group of a simulated run through PerJobVsr. The trace is accepted if every step is
   possible. sim/Checkers/Specs/VsrModel.cs has the same rules; sim/README.md says what they cover.

   A step is <<action, replica, view, op, entry, last normal view>>. Values that it does not need are 0. *)
EXTENDS PerJobVsr
CONSTANT Trace
VARIABLE taken         \* how many steps of the trace were taken

Has(hasl, hasn, hase) == IF hasn = 0 THEN TRUE ELSE hasn <= Len(hasl) /\ hasl[hasn] = hase
Ends(endl, endn, ende) == Len(endl) = endn /\ Has(endl, endn, ende)
Began(begv) == \E begm \in sv : begm[1] = begv
FirstLog(firv) == (CHOOSE firm \in sv : firm[1] = firv)[2]
InView(inv, inn, ine) == Began(inv) /\ (Has(FirstLog(inv), inn, ine) \/ <<inv, inn, ine>> \in prep)
RECURSIVE LogOfView(_, _)
LogOfView(lov, lon) ==
  IF lon <= Len(FirstLog(lov)) THEN FirstLog(lov)
  ELSE Append(LogOfView(lov, lon - 1), (CHOOSE lom \in prep : lom[1] = lov /\ lom[2] = lon)[3])

\* ---- A lost disk. These two actions replace those from LosesDisk to FetchesLog.

\* The old log stays as a ghost, for Relearns.
Forgets(r) ==
  /\ status' = [status EXCEPT ![r] = "lost"]
  /\ UNCHANGED <<view, lnv, log, tail, commit, life, known, undo, prep, acks, dvc, sv, exits, answers,
                 committed, given, ops, crashes, losses>>

\* The replica returns as a backup, with a log that is at least as new as the lost one.
Relearns(r, rev, ren, ree) ==
  /\ status[r] = "lost" /\ Primary(rev) # r /\ InView(rev, ren, ree) /\ ren >= Len(FirstLog(rev))
  /\ rev > lnv[r] \/ (rev = lnv[r] /\ ren >= Len(log[r]))
  /\ log' = [log EXCEPT ![r] = LogOfView(rev, ren)]
  /\ view' = [view EXCEPT ![r] = rev] /\ lnv' = [lnv EXCEPT ![r] = rev]
  /\ status' = [status EXCEPT ![r] = "normal"] /\ acks' = WithAck(rev, r, life[r], ren)
  /\ tail' = [tail EXCEPT ![r] = 0] /\ commit' = [commit EXCEPT ![r] = 0]
  /\ UNCHANGED <<life, known, undo, prep, dvc, sv, exits, answers, committed, given, ops, crashes, losses>>

\* ---- What a replica shows must fit the model's state. A message may leave after later steps of its sender.

Shows(sha, shr, shv, shn, she, shl) ==
  \/ sha = "Stores" /\ lnv[shr] = shv /\ Ends(log[shr], shn, she)
  \/ sha = "Applies" /\ <<shn, she>> \in committed
  \/ sha = "SendsLog" /\ Primary(shv) = shr /\ InView(shv, shn, she)
  \/ sha = "SendsAck" /\ (lnv[shr] > shv \/ (lnv[shr] = shv /\ Has(log[shr], shn, she)))
  \/ /\ sha = "SendsVote" /\ view[shr] >= shv
     /\ Began(shv) \/ \E shd \in dvc : shd[1] = shv /\ shd[2] = shr /\ shd[4] = shl /\ Ends(shd[5], shn, she)

Takes(ta, tr, tv, tn, te, tl) ==
  \/ ta = "ClientOp" /\ ClientOp(tr) /\ Ends(log'[tr], tn, te)
  \/ ta = "Sync" /\ Has(log[tr], tn, te) /\ Sync(tr) /\ Len(log[tr]) - tail'[tr] = tn
  \/ ta = "RecvPrepare" /\ RecvPrepare(tr) /\ Ends(log'[tr], tn, te)
  \/ ta = "AdvanceCommit" /\ AdvanceCommit(tr) /\ tn = commit'[tr]
  \/ ta = "LeaveView" /\ tv = view[tr] + 1 /\ LeaveView(tr)
  \/ ta = "StartView" /\ tv = view[tr] /\ StartView(tr) /\ Len(log'[tr]) = tn + 1 /\ Has(log'[tr], tn, te)
  \/ ta = "RecvStartView" /\ RecvStartView(tr) /\ tv = view'[tr]
  \/ ta = "RestartsPrimary" /\ tv = view[tr] + 1 /\ RestartsPrimary(tr) /\ Len(log'[tr]) = Written(tr)
  \/ ta = "Restarts" /\ Restarts(tr)
  \/ ta = "Forgets" /\ Forgets(tr)
  \/ ta = "Relearns" /\ Relearns(tr, tv, tn, te)
  \/ Shows(ta, tr, tv, tn, te, tl) /\ UNCHANGED vars

TraceInit == Init /\ taken = 0
\* A step has at most one outcome. So an accepted trace has one state more than it has steps.
TraceNext == taken < Len(Trace) /\ taken' = taken + 1
             /\ \E ts \in {Trace[taken + 1]} : Takes(ts[1], ts[2], ts[3], ts[4], ts[5], ts[6])

\* Invariants of PerJobVsr. They are slow on long logs, so they are checked only where they can tell news.
AtEnd == taken = Len(Trace)
TraceAgreement == AtEnd => Agreement
TraceLogs == (AtEnd \/ (taken > 0 /\ Trace[taken][1] \in {"StartView", "Relearns"}))
               => (CommittedSurvives /\ OneLogPerView /\ AckedIsWritten)
====
