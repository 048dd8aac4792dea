---- MODULE TotalLoad ----
(* How one part of a total load leaves a silent datacenter.

   Times count down, all at the same speed. While its term lasts, the datacenter uses one number of a run in
   each tick. A question and its answer can be late, lost or repeated, and the gates' leader can change.

   The manager and its workers are one actor here. *)
EXTENDS Naturals
CONSTANTS Term, MaxRuns,
          Bug          \* "none", or the name of the rule that is broken
VARIABLES term,        \* how long the datacenter may still send
          used,        \* the numbers that it has used
          question,    \* <<what is left of the term that it asks for, the most numbers until then>>
          answer,      \* <<whether there is one, what is left of the term that it confirms>>
          wait,        \* how long the leader still waits before it gives the datacenter up
          bound,       \* in the ledger: the most numbers that the datacenter may use
          stage,       \* "runs", "leaves" while the entry is proposed, or "moved"
          ended,       \* the datacenter has ended the slot, and says so
          counted      \* the datacenter's requests in the result
vars == <<term, used, question, answer, wait, bound, stage, ended, counted>>

Init == /\ term = 0 /\ used = 0 /\ question = <<0, 0>> /\ answer = <<FALSE, 0>>
        /\ wait = Term /\ bound = 0 /\ stage = "runs" /\ ended = FALSE /\ counted = 0

Less(lt) == IF lt > 0 THEN lt - 1 ELSE 0
Max(ma, mb) == IF ma > mb THEN ma ELSE mb

\* Code: RunningAttempts.StopAbandoned
Tick == /\ term' = Less(term) /\ wait' = Less(wait)
        /\ used' = (IF term > 0 /\ used < MaxRuns THEN used + 1 ELSE used)
        /\ question' = <<Less(question[1]), question[2]>> /\ answer' = <<answer[1], Less(answer[2])>>
        /\ UNCHANGED <<bound, stage, counted, ended>>

\* Code: AttemptLives.ListBounds
Asks == /\ question' = <<Term, used + Term>>
        /\ UNCHANGED <<term, used, answer, wait, bound, stage, counted, ended>>

\* Code: LostSlots.OnSlotSaved
Saves == /\ stage = "runs" /\ question[2] > bound /\ bound' = question[2]
         /\ UNCHANGED <<term, used, question, answer, wait, stage, counted, ended>>

\* Code: SlotLosses.TryConfirm
Confirms == /\ (stage = "runs" \/ (Bug = "ConfirmsWhatLeaves" /\ stage = "leaves"))
            /\ (question[2] <= bound \/ Bug = "ConfirmsBeforeSaving")
            /\ answer' = <<TRUE, question[1]>> /\ wait' = Term
            /\ UNCHANGED <<term, used, question, bound, stage, counted, ended>>

\* Code: Workload.TakeTerm
Hears == /\ answer[1] /\ ~ended
         /\ term' = Max(term, IF Bug = "TermFromAnswer" THEN Term ELSE answer[2])
         /\ UNCHANGED <<used, question, answer, wait, bound, stage, counted, ended>>

\* Code: SlotLosses.TryMoveEnded
Ends == /\ term = 0 /\ ended' = TRUE
        /\ UNCHANGED <<term, used, question, answer, wait, bound, stage, counted>>

\* Code: SlotLosses.GiveUp
GivesUp == /\ stage = "runs" /\ (ended \/ wait <= (IF Bug = "GivesUpEarly" THEN 1 ELSE 0)) /\ stage' = "leaves"
           /\ UNCHANGED <<term, used, question, answer, wait, bound, counted, ended>>

\* The part goes on above the bound. The last report that the gate has heard counts.
\* Code: LostSlots.OnSlotLost
Moves == /\ stage = "leaves" /\ stage' = "moved" /\ counted' \in 0..used
         /\ UNCHANGED <<term, used, question, answer, wait, bound, ended>>

\* An entry that survives a change of leader is a Moves before it.
\* Code: SlotLosses.Watch
ViewChange == /\ stage # "moved" /\ stage' = "runs"
              /\ wait' = (IF Bug = "NewLeaderDoesNotWait" THEN 0 ELSE Term)
              /\ UNCHANGED <<term, used, question, answer, bound, counted, ended>>

\* Code: LostSlots.OnReported
ReportsLate == /\ stage = "moved" /\ counted <= used
               /\ counted' = (IF Bug = "LateNumbersAdd" THEN counted + used ELSE used)
               /\ UNCHANGED <<term, used, question, answer, wait, bound, stage, ended>>

Next == Tick \/ Asks \/ Saves \/ Confirms \/ Hears \/ Ends \/ GivesUp \/ Moves \/ ViewChange \/ ReportsLate
Spec == Init /\ [][Next]_vars

\* ---- invariants

\* Broken if, for example, a term counts from the answer, or a new leader does not wait.
\* Also checked by: WithinTotal
WithinTotal == stage = "moved" => term = 0
\* Broken if, for example, a slot is confirmed before the ledger has its bounds.
\* Also checked by: ValuesOnce
ValuesOnce == stage = "moved" => used <= bound
\* Broken if, for example, late numbers are added to the last report.
\* Also checked by: WholeAgain
LateOnce == counted <= used
====
