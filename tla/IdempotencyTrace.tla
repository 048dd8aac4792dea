---- MODULE IdempotencyTrace ----
(* Follows a run of the small world `keys` through Idempotency. The trace is accepted if every step is
   possible.

   A step is <<action, job, epoch, fence, text, text>>. A datacenter's step has its name and its reply. An
   answer has the payload and its kind. After a committed entry the step shows the key and the newest job. *)
EXTENDS Idempotency
CONSTANT Trace
VARIABLE taken         \* how many steps of the trace were taken

Proposed(zk) == props'[Len(props')][zk]
StageOf(zj) == IF zj.st = "live" THEN zj.stage ELSE zj.st
Sends(kk, kj) == cmds' = cmds \union {<<kk, kj, led.job[kj].ep, led.job[kj].dc, view>>}
Replies(rk, rj, re, rd) == <<rk, rj, re, rd>> \notin replies /\ <<rk, rj, re, rd>> \in replies'

\* A gate's cache can keep an answer for longer than the ledger keeps its key.
Cached(yp, yk, yj) ==
  led.key = "gone" /\ led.kj = yj /\ yk = (IF led.job[yj].pay = yp THEN "job" ELSE "reused")

AtGate(ga, gj, gx, gy) ==
  \/ ga = "Submit" /\ Submit /\ Proposed(4) = gx
  \/ ga = "Answer" /\ <<gx, gy, gj>> \notin answers /\ Answer /\ <<gx, gy, gj>> \in answers'
  \/ ga = "Answer" /\ (<<gx, gy, gj>> \in answers \/ Cached(gx, gy, gj)) /\ UNCHANGED vars
  \/ ga = "Commit" /\ Commit /\ led'.n = gj /\ led'.key = gx /\ StageOf(led'.job[gj]) = gy
  \/ ga = "ViewChange" /\ ViewChange /\ led' = led
  \/ ga = "Assign" /\ Assign /\ Proposed(2) = gj /\ Proposed(4) = gx
  \/ ga = "SendReserve" /\ SendReserve /\ Sends("reserve", gj)
  \/ ga = "OnReserved" /\ OnReserved /\ Proposed(2) = gj
  \/ ga = "OnRefused" /\ OnRefused /\ Proposed(2) = gj
  \/ ga = "OnSilence" /\ OnSilence /\ Proposed(2) = gj
  \/ ga = "SendStart" /\ SendStart /\ Sends("start", gj)
  \/ ga = "OnFinished" /\ OnFinished /\ Proposed(2) = gj
  \/ ga = "Withdraw" /\ Withdraw /\ Proposed(2) = gj
  \/ ga = "Expire" /\ Expire

AtDatacenter(va, vj, ve, vf, vd, vr) ==
  \/ va = "RecvReserve" /\ RecvReserve /\ Replies(vr, vj, ve, vd) /\ place'[vd][vj].fence = vf
  \/ va = "RecvStart" /\ RecvStart /\ <<vj, ve, vd>> \in started' /\ place'[vd][vj].fence = vf
  \/ va = "RefusesStart" /\ RefusesStart /\ Replies("refused", vj, ve, vd) /\ place'[vd][vj].fence = vf
  \/ va = "RaisesFence" /\ place[vd][vj].fence # vf /\ RaisesFence /\ place'[vd][vj].fence = vf
  \/ va = "ReservationExpires" /\ ReservationExpires /\ place'[vd][vj] # place[vd][vj]

TraceInit == Init /\ taken = 0
\* A step has at most one outcome. So an accepted trace has one state more than it has steps.
TraceNext == taken < Len(Trace) /\ taken' = taken + 1
             /\ \E step \in {Trace[taken + 1]} :
                  \/ AtGate(step[1], step[2], step[5], step[6])
                  \/ AtDatacenter(step[1], step[2], step[3], step[4], step[5], step[6])
====
