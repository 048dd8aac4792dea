---- MODULE BestEffortTrace ----
(* Follows a run of the small world `completion` through BestEffort. The trace is accepted if every step is
   possible.

   A report is <<"Report", slot, 0, 0, outcome, "">>. After a committed entry the step shows the job:
   <<"Commit", completed slots, failed slots, 0, state, reason>>. *)
EXTENDS BestEffort
CONSTANT Trace
VARIABLE taken         \* how many steps of the trace were taken

Follows(ga, gm, gn, gx, gy) ==
  \/ ga = "Report" /\ Report /\ props' = Append(props, <<"report", gm, gx>>)
  \/ ga = "Cancel" /\ Cancel
  \/ ga = "DeadlinePasses" /\ DeadlinePasses
  \/ ga = "Deadline" /\ Deadline
  \/ ga = "ViewChange" /\ ViewChange /\ props' = <<>>
  \/ /\ ga = "Commit" /\ Commit
     /\ Count(led'.out, "ok") = gm /\ Count(led'.out, "bad") = gn /\ led'.st = gx /\ led'.why = gy

TraceInit == Init /\ taken = 0
\* A step has at most one outcome. So an accepted trace has one state more than it has steps.
TraceNext == taken < Len(Trace) /\ taken' = taken + 1
             /\ \E step \in {Trace[taken + 1]} : Follows(step[1], step[2], step[3], step[5], step[6])
====
