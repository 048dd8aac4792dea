---- MODULE RetryBudgetTrace ----
(* Follows a run of the small world `retries` through RetryBudget. The trace is accepted if every step is
   possible.

   A step is <<action, slot, workflow, number, text, "">>. The number is an attempt. After a committed entry it
   is the workflow's retries, and the text is its state. *)
EXTENDS RetryBudget
CONSTANT Trace
VARIABLE taken         \* how many steps of the trace were taken

Sends(sm) == sm \notin msgs /\ msgs' = msgs \union {sm}
Proposes(qs, qe) == dprops' = [dprops EXCEPT ![qs] = Append(@, qe)]
Shows(ss, sw, sn, sx) == dc'[ss][sw].used = sn /\ dc'[ss][sw].st = sx

Takes(ta, ts, tw, tn, tx) ==
  \/ ta = "Asks" /\ Asks /\ Sends(<<"ask", ts, tw, tn>>)
  \/ ta = "Asks" /\ <<"ask", ts, tw, tn>> \in msgs /\ dc[ts][tw].st = "retry" /\ UNCHANGED vars
  \/ ta = "Counts" /\ Counts /\ props' = Append(props, <<ts, tw, tn>>)
  \/ ta = "GateCommit" /\ GateCommit /\ led'[ts][tw] = tn
  \/ ta = "GateViewChange" /\ GateViewChange /\ led' = led
  \/ ta = "Answers" /\ Answers /\ Sends(<<tx, ts, tw, tn>>)
  \/ ta = "Answers" /\ <<tx, ts, tw, tn>> \in msgs /\ UNCHANGED vars
  \/ ta = "TakesAnswer" /\ TakesAnswer /\ Proposes(ts, <<tx, tw, tn>>)
  \/ ta = "Denies" /\ Denies /\ Proposes(ts, <<tx, tw, tn>>)
  \/ ta = "Start" /\ Start /\ Proposes(ts, <<"start", tw, tn>>)
  \/ ta = "Commit" /\ Commit /\ dprops'[ts] # dprops[ts] /\ Shows(ts, tw, tn, tx)
  \/ ta = "ViewChange" /\ ViewChange /\ dc' = dc /\ dprops' = [dprops EXCEPT ![ts] = <<>>]
  \/ ta = "Dispatch" /\ Dispatch /\ <<ts, tw, tn>> \in ran' /\ <<ts, tw, tn>> \notin ran
  \/ ta = "Fails" /\ dc[ts][tw].st = "run" /\ Fails /\ Shows(ts, tw, tn, tx) /\ tx # "run"
  \/ ta = "Completes" /\ dc[ts][tw].st = "run" /\ Completes /\ Shows(ts, tw, tn, tx) /\ tx # "run"

TraceInit == Init /\ taken = 0
\* A step has at most one outcome. So an accepted trace has one state more than it has steps.
TraceNext == taken < Len(Trace) /\ taken' = taken + 1
             /\ \E step \in {Trace[taken + 1]} : Takes(step[1], step[2], step[3], step[4], step[5])
====
