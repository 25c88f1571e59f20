package io.capstan.node.overload;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.TableId;
import io.capstan.core.port.Network;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.dispatch.EnteringRequest;
import io.capstan.node.dispatch.RequestDispatcher;
import io.capstan.overload.admission.Admission;
import io.capstan.overload.admission.LaneKind;
import io.capstan.overload.admission.ShedReason;

/// Carries out the decisions of admission, and answers its questions about the node.
record AdmissionEffects(
        RequestDispatcher requests,
        Catalog catalog,
        Network network,
        RefusalCounts refusals,
        ShardPrograms programs)
        implements Admission.Node<EnteringRequest> {
    private static final long MILLI = 1_000_000;

    @Override
    public void admit(EnteringRequest work, long waitedNanos) {
        if (!work.request().origin().isClient()) requests.ofReplicas().offer(work.request());
        else
            requests.ofClients()
                    .admit(waitedNanos < MILLI ? work : work.after(waitedNanos / MILLI));
    }

    @Override
    public void shed(EnteringRequest work, LaneKind kind, ShedReason reason, long retryAfterNanos) {
        var cause = new RefusalCounts.Cause(work.request().table(), kind, reason, null);
        Request request = work.request();
        if (kind == LaneKind.RELAYED)
            requests.ofReplicas()
                    .replicaAnswered(
                            request.origin(),
                            request.id(),
                            Refusal.withRetryAfter(refusals.count(cause), retryAfterNanos / MILLI));
        else requests.ofClients().shed(work, refusals.count(cause), retryAfterNanos / MILLI);
    }

    @Override
    public void shedFor(
            RateLimit limit, EnteringRequest work, LaneKind kind, long retryAfterNanos) {
        var cause =
                new RefusalCounts.Cause(work.request().table(), kind, ShedReason.RATE_LIMIT, limit);
        requests.ofClients().shed(work, refusals.count(cause), retryAfterNanos / MILLI);
    }

    @Override
    public void setReading(NodeId client, boolean reads) {
        network.setReading(client, reads);
    }

    @Override
    public boolean isInProgress(RequestId id) {
        return requests.isInProgress(id);
    }

    @Override
    public boolean hasTable(TableId table) {
        return catalog.table(table).isPresent();
    }

    @Override
    public boolean areAllNodesAlive() {
        for (NodeEntry node : catalog.nodes())
            if (!node.id().equals(requests.self())
                    && requests.liveness(node.id()) != Liveness.ALIVE) return false;
        return true;
    }

    @Override
    public boolean isEssential(ProgramCall call) {
        return programs.isEssential(call);
    }

    @Override
    public int requests(ProgramCall call) {
        return programs.requests(call);
    }
}
