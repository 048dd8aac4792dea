---- MODULE RetryBudget ----
(* One job's retry budget over its datacenters: core/Decisions/RetriesAndBestEffort, core/Nodes.

   The gates' ledger counts every retry; each slot has the ledger of its datacenter. PerJobVsr gives what is
   used of replication: a ledger is one sequence of committed entries, and with a view change the first of the
   uncommitted ones survive and the rest are lost, together with what the primary had in memory. A message
   stays in its set: it may arrive at any time, any number of times, or never, and so may whatever a primary
   sent that is none any more.

   Left out: backoffs, which only decide when a budget is spent; cancellations, which only end workflows;
   slots that move, which never granted a retry; and the even shares of data formats 1 and 2. *)
EXTENDS Naturals, Sequences, FiniteSets
CONSTANTS Slots, Workflows, Total, Cap, MaxGateViews, MaxViews, MaxInFlight, MaxThere,
          Bug          \* "none", or the name of the rule that is broken
VARIABLES led,         \* the gates' ledger: retries counted, by slot and workflow
          props,       \* proposed there and not committed: <<slot, workflow, attempt>>
          msgs,        \* <<"ask", "grant" or "deny", slot, workflow, attempt>>
          dc,          \* by slot and workflow: state, attempts, retries used
          dprops,      \* by slot: proposed there and not committed, <<kind, workflow, attempt>>
          granted,     \* ghost: <<slot, workflow, attempt>> whose grant is committed
          ran,         \* ghost: <<slot, workflow, attempt>> that a worker was told to start
          gateViews, views
vars == <<led, props, msgs, dc, dprops, granted, ran, gateViews, views>>
gates == <<led, props, gateViews>>
managers == <<dc, dprops, granted, ran, views>>

\* Retries that a function from slots and workflows has in all, of these workflows.
Sum(f, ws) ==
  Cardinality({sp \in (Slots \X ws) \X (1..(2 * Total + 1)) : sp[2] <= f[sp[1][1]][sp[1][2]]})

Init == /\ led = [s \in Slots |-> [w \in Workflows |-> 0]]
        /\ props = <<>> /\ msgs = {} /\ granted = {} /\ ran = {}
        /\ dc = [s \in Slots |-> [w \in Workflows |-> [st |-> "ready", att |-> 0, used |-> 0]]]
        /\ dprops = [s \in Slots |-> <<>>]
        /\ gateViews = 0 /\ views = 0

\* ---- the gates' ledger

\* What it says of an attempt: "grant", "deny", or that a retry is still to be counted.
\* Code: CountedRetries.Decide
Says(sl, sa) ==
  CASE sa[3] - 1 <= sl[sa[1]][sa[2]] /\ Bug # "CountsAgain" -> "grant"
    [] Sum(sl, Workflows) >= Total /\ Bug # "BudgetForgotten" -> "deny"
    [] Sum(sl, {sa[2]}) >= Cap /\ Bug # "CapInEachSlot" -> "deny"
    [] sl[sa[1]][sa[2]] >= Cap -> "deny"
    [] OTHER -> "count"
\* Code: RunningSlots.OnRetryCounted, CountedRetries.Count
Apply(al, ae) == IF Says(al, ae) = "count" THEN [al EXCEPT ![ae[1]][ae[2]] = @ + 1] ELSE al

\* Code: RunningSlots.OnRetryCounted, CountedRetries.Count
GateCommit ==
  /\ props # <<>>
  /\ led' = Apply(led, Head(props)) /\ props' = Tail(props)
  /\ UNCHANGED <<msgs, gateViews, managers>>

\* The first of what was proposed survive; the new primary leads when those are committed.
\* Code: VsrReplica.StartViewWith, GateLedger.StopLeading
GateViewChange == gateViews < MaxGateViews /\ \E kept \in 0..Len(props) :
  /\ gateViews' = gateViews + 1 /\ props' = <<>>
  /\ led' = CASE kept = 0 -> led
              [] kept = 1 -> Apply(led, props[1])
              [] OTHER -> Apply(Apply(led, props[1]), props[2])
  /\ UNCHANGED <<msgs, managers>>

\* ---- the gates' primary

\* Code: RetryBudgetGate.OnAsked
Counts == \E m \in msgs :
  LET a == <<m[2], m[3], m[4]>> IN
  /\ m[1] = "ask" /\ Says(led, a) = "count"
  /\ Len(props) < MaxInFlight /\ \A i \in 1..Len(props) : props[i] # a
  /\ props' = Append(props, a)
  /\ msgs' = IF Bug = "AnswersTooEarly" THEN msgs \union {<<"grant", m[2], m[3], m[4]>>} ELSE msgs
  /\ UNCHANGED <<led, gateViews, managers>>

\* Code: RetryBudgetGate.Answer
Answers == \E m \in msgs :
  LET a == <<m[2], m[3], m[4]>> IN
  /\ m[1] = "ask" /\ Says(led, a) # "count" /\ <<Says(led, a), m[2], m[3], m[4]>> \notin msgs
  /\ msgs' = msgs \union {<<Says(led, a), m[2], m[3], m[4]>>}
  /\ UNCHANGED <<gates, managers>>

\* ---- a datacenter's ledger; d is what it has for a slot, w the workflow

Attempt(nd, nw) == nd[nw].att + 1
MayGrant(gd, ge) ==
  /\ ge[3] = Attempt(gd, ge[2])
  /\ gd[ge[2]].st = "retry" \/ (Bug = "GrantsAgain" /\ gd[ge[2]].st = "ready" /\ ge[3] > 1)

\* Code: DispatchLedger.OnRetryGranted, DispatchLedger.OnRetryDenied, DispatchLedger.OnAttemptStarted
ApplyThere(td, te) ==
  CASE te[1] = "grant" /\ MayGrant(td, te) ->
         [td EXCEPT ![te[2]].used = @ + 1, ![te[2]].st = "ready"]
    [] te[1] = "deny" /\ td[te[2]].st = "retry" /\ te[3] = Attempt(td, te[2]) ->
         [td EXCEPT ![te[2]].st = "end"]
    [] te[1] = "start" /\ td[te[2]].st = "ready" /\ te[3] = Attempt(td, te[2]) ->
         [td EXCEPT ![te[2]].st = "run", ![te[2]].att = te[3]]
    [] OTHER -> td
Granted(hs, hd, he) ==
  IF he[1] = "grant" /\ MayGrant(hd, he) THEN {<<hs, he[2], he[3]>>} ELSE {}

\* Code: DispatchLedger.OnRetryGranted, DispatchLedger.OnRetryDenied, DispatchLedger.OnAttemptStarted
Commit == \E s \in Slots :
  /\ dprops[s] # <<>>
  /\ dc' = [dc EXCEPT ![s] = ApplyThere(dc[s], Head(dprops[s]))]
  /\ granted' = granted \union Granted(s, dc[s], Head(dprops[s]))
  /\ dprops' = [dprops EXCEPT ![s] = Tail(@)]
  /\ UNCHANGED <<msgs, ran, views, gates>>

\* Code: VsrReplica.StartViewWith, NodeReplicas.StopLeading
ViewChange == views < MaxViews /\ \E s \in Slots : \E kept \in 0..Len(dprops[s]) :
  LET one == ApplyThere(dc[s], dprops[s][1]) IN
  /\ views' = views + 1 /\ dprops' = [dprops EXCEPT ![s] = <<>>]
  /\ dc' = CASE kept = 0 -> dc
             [] kept = 1 -> [dc EXCEPT ![s] = one]
             [] OTHER -> [dc EXCEPT ![s] = ApplyThere(one, dprops[s][2])]
  /\ granted' = CASE kept = 0 -> granted
                  [] kept = 1 -> granted \union Granted(s, dc[s], dprops[s][1])
                  [] OTHER -> granted \union Granted(s, dc[s], dprops[s][1])
                                      \union Granted(s, one, dprops[s][2])
  /\ UNCHANGED <<msgs, ran, gates>>

\* ---- a datacenter's primary; nothing but the room in its log keeps it from proposing an entry again

ProposeThere(ps, pt) ==
  /\ Len(dprops[ps]) < MaxThere
  /\ dprops' = [dprops EXCEPT ![ps] = Append(@, pt)]

\* Code: RetryBudgetManager.OnDue
Asks == \E s \in Slots, w \in Workflows :
  /\ dc[s][w].st = "retry" /\ <<"ask", s, w, Attempt(dc[s], w)>> \notin msgs
  /\ msgs' = msgs \union {<<"ask", s, w, Attempt(dc[s], w)>>}
  /\ UNCHANGED <<gates, managers>>

\* Code: RetryBudgetManager.OnAnswered
TakesAnswer == \E m \in msgs :
  /\ m[1] # "ask" /\ dc[m[2]][m[3]].st = "retry" /\ m[4] = Attempt(dc[m[2]], m[3])
  /\ ProposeThere(m[2], <<m[1], m[3], m[4]>>)
  /\ UNCHANGED <<msgs, dc, granted, ran, views, gates>>

\* The slot alone has used all that the job or the workflow may.
\* Code: RetryBudgetState.Decide
UsedUp(xs, xw) ==
  dc[xs][xw].used >= Cap
  \/ Cardinality({xu \in Workflows \X (1..Total) : xu[2] <= dc[xs][xu[1]].used}) >= Total

\* Another workflow has got the last retry meanwhile, so the gates need not be asked.
\* Code: RetryBudgetManager.OnDue
Denies == \E s \in Slots, w \in Workflows :
  /\ dc[s][w].st = "retry" /\ UsedUp(s, w)
  /\ ProposeThere(s, <<"deny", w, Attempt(dc[s], w)>>)
  /\ UNCHANGED <<msgs, dc, granted, ran, views, gates>>

\* Code: ProposedStarts.Place, DispatchLedger.OnAttemptStarted
Start == \E s \in Slots, w \in Workflows :
  /\ dc[s][w].st = "ready"
  /\ ProposeThere(s, <<"start", w, Attempt(dc[s], w)>>)
  /\ UNCHANGED <<msgs, dc, granted, ran, views, gates>>

\* A worker keeps attempts by their numbers: told twice it starts once.
\* Code: AttemptDispatch.Send
Dispatch == \E s \in Slots, w \in Workflows :
  /\ dc[s][w].st = "run" /\ <<s, w, dc[s][w].att>> \notin ran
  /\ ran' = ran \union {<<s, w, dc[s][w].att>>}
  /\ UNCHANGED <<msgs, dc, dprops, granted, views, gates>>

\* Only with a broken rule.
DispatchesTooEarly == Bug = "DispatchesTooEarly" /\ \E s \in Slots, w \in Workflows :
  /\ \E i \in 1..Len(dprops[s]) : dprops[s][i] = <<"grant", w, Attempt(dc[s], w)>>
  /\ ran' = ran \union {<<s, w, Attempt(dc[s], w)>>}
  /\ UNCHANGED <<msgs, dc, dprops, granted, views, gates>>

\* It failed, or is lost; whether it ran does not matter.
\* Code: DispatchLedger.OnAttemptEnded, DispatchLedger.TryAgain
Fails == \E s \in Slots, w \in Workflows :
  /\ dc[s][w].st = "run"
  /\ dc' = [dc EXCEPT ![s][w].st =
              IF Bug = "FreeRetry" THEN "ready" ELSE IF UsedUp(s, w) THEN "end" ELSE "retry"]
  /\ UNCHANGED <<msgs, dprops, granted, ran, views, gates>>

\* Code: DispatchLedger.OnAttemptEnded, DispatchLedger.TryAgain
Completes == \E s \in Slots, w \in Workflows :
  /\ <<s, w, dc[s][w].att>> \in ran /\ dc[s][w].st = "run"
  /\ dc' = [dc EXCEPT ![s][w].st = "end"]
  /\ UNCHANGED <<msgs, dprops, granted, ran, views, gates>>

Next == \/ GateCommit \/ GateViewChange \/ Counts \/ Answers
        \/ Commit \/ ViewChange \/ Asks \/ TakesAnswer \/ Start \/ Dispatch \/ DispatchesTooEarly
        \/ Denies \/ Fails \/ Completes
Spec == Init /\ [][Next]_vars

\* ---- invariants

Used == [us \in Slots |-> [uw \in Workflows |-> dc[us][uw].used]]
\* All grants, over all datacenters, are no more than the budget.
\* Broken if, for example, the job's budget is not looked at.
\* Also checked by: RetriesModel
TotalKept == Sum(Used, Workflows) <= Total
\* A workflow has no more of them, over all datacenters, than its own maximum.
\* Broken if, for example, a workflow's cap counts in each datacenter by itself.
\* Also checked by: RetriesModel
CapKept == \A kw \in Workflows : Sum(Used, {kw}) <= Cap
\* What a datacenter grants is counted before.
\* Broken if, for example, a retry is granted before it is counted.
CountedFirst == \A ca \in granted : ca[3] - 1 <= led[ca[1]][ca[2]]
\* However often a datacenter asks for an attempt, one retry is counted for it.
\* Broken if, for example, a repeated question takes another retry.
\* Also checked by: JobLedger.CheckInvariants
CountedOnce == \A cs \in Slots, cw \in Workflows :
  led[cs][cw] <= Cardinality({cm \in msgs : cm[1] = "ask" /\ cm[2] = cs /\ cm[3] = cw})
\* And it gets one answer.
\* Broken if, for example, a retry is granted before it is counted.
OneAnswer == \A om \in msgs : om[1] # "grant" \/ <<"deny", om[2], om[3], om[4]>> \notin msgs
\* However often an attempt's grant is proposed, it takes one retry.
\* Broken if, for example, an attempt that is granted is granted again.
\* Also checked by: DispatchLedger.CheckRetries
RepeatsTakeOne == \A rs \in Slots, rw \in Workflows :
  dc[rs][rw].used = Cardinality({ga \in granted : ga[1] = rs /\ ga[2] = rw})
\* No attempt but a workflow's first runs before its grant is committed.
\* Broken if, for example, an attempt is sent before its grant is committed.
\* Also checked by: DispatchLedger.CheckRetries
GrantedFirst == \A ra \in ran : ra[3] = 1 \/ ra \in granted
\* Attempts are no more than workflows and grants.
\* Broken if, for example, a lost attempt is made again without a grant.
\* Also checked by: DispatchLedger.CheckRetries
AttemptsKept == Cardinality(ran) <= Cardinality(Slots) * Cardinality(Workflows) + Sum(Used, Workflows)
====
