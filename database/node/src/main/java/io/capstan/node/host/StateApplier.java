package io.capstan.node.host;

import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.actor.Stripes;
import io.capstan.node.dispatch.ReplicaEvents;
import io.capstan.node.dispatch.ReplicaRequests;
import io.capstan.node.replica.DueReads;
import io.capstan.node.replica.LogWriter;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import io.capstan.node.replica.StoreWriter;
import io.capstan.node.replica.TouchedReplicas;
import io.capstan.node.replica.VersionGc;

/// Applies committed entries, writes the turn's batch to the store, and answers the queries whose
/// position is applied.
final class StateApplier implements HostPart {
    private final Stripes stripes;
    private final StoreWriter store;
    private final LogWriter log;
    private final Replicas replicas;
    private final ReplicaRequests requests;
    private final ReplicaEvents events;
    private final VersionGc versionGc;
    private final RequestExpiry expiry;
    private final HostInputs inputs;
    private final FrameSender sender;
    private final DueReads reads;
    private final TouchedReplicas touched = new TouchedReplicas();

    StateApplier(
            Stripes stripes,
            StoreWriter store,
            LogWriter log,
            Replicas replicas,
            ReplicaRequests requests,
            ReplicaEvents events,
            VersionGc versionGc,
            RequestExpiry expiry,
            HostInputs inputs,
            FrameSender sender,
            long turnBytes) {
        this.stripes = stripes;
        this.store = store;
        this.log = log;
        this.replicas = replicas;
        this.requests = requests;
        this.events = events;
        this.versionGc = versionGc;
        this.expiry = expiry;
        this.inputs = inputs;
        this.sender = sender;
        reads = new DueReads(turnBytes, requests, stripes.loops());
    }

    void stepped(ReplicaSlot<?> replica) {
        touched.add(replica);
    }

    @Override
    public void run(CurrentTime now) {
        long nanos = now.monotonicNanos();
        acknowledgeBeforeApplying(now);
        store.apply(nanos, requests, events, touched);
        reads.answerPostponed(touched);
        stripes.runPhase(
                touched,
                ReplicaSlot::stripe,
                ReplicaSlot::waitingReads,
                replica -> {
                    reads.answer(replica);
                    replica.stripe().onHost(() -> hasWorked(replica, nanos));
                });
        store.flushIfDue(replicas.all());
        if (!touched.isEmpty()) expiry.checkLater(nanos);
        touched.clear();
    }

    private void hasWorked(ReplicaSlot<?> replica, long nanos) {
        requests.feeds().touched(replica);
        if (replica.takeChangedFlag()) versionGc.changed(replica, nanos);
        Throwable failure = replica.failure();
        if (failure != null && replica.runs()) events.failed(replica, failure);
    }

    /// The leader waits for a follower's acknowledgement, but not for its state. So entries that
    /// nothing waits for are applied after the current sync and the messages that it releases.
    private void acknowledgeBeforeApplying(CurrentTime now) {
        boolean awaitsSync = !inputs.tookSync() && log.expectsSyncSoon();
        boolean mayWait = store.mayApplyLater();
        store.postpone(mayWait && awaitsSync);
        if (mayWait && !awaitsSync) sender.run(now);
    }

    @Override
    public boolean hasWork() {
        return store.hasWork() || reads.hasWork();
    }

    @Override
    public long nextTimerNanos() {
        return store.nextRetryNanos();
    }
}
