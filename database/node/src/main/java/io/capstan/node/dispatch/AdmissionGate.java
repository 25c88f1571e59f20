package io.capstan.node.dispatch;

import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.time.CurrentTime;

/// Decides whether and when the node works on a client's request. Every such request passes it
/// once, after the access check. Requests that other nodes relay, and the calls of actors, do not.
@FunctionalInterface
public interface AdmissionGate {

    /// Must lead to exactly one call of [RequestDispatcher#admit] or [RequestDispatcher#shed], in
    /// this turn or a later one. A client may repeat a request that is still in progress.
    void entered(EnteringRequest entering, CurrentTime now);

    /// An admitted request has its outcome; once for all repetitions that were in progress
    /// together. A request that expires at the coordinator of transactions has none.
    default void finished(Request request, Outcome outcome, CurrentTime now) {}
}
