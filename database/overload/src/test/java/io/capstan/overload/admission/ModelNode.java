package io.capstan.overload.admission;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// A node with one turn per millisecond, whose replica answers admitted requests in their order.
final class ModelNode implements Admission.Node<Request> {
    static final long MILLI = 1_000_000;
    static final TableId ORDERS = new TableId(2);
    static final TableId CARTS = new TableId(3);

    record Shed(Request request, ShedReason reason, long atMillis) {}

    private record InService(Request request, long begunNanos) {}

    final Admission<Request> admission = new Admission<>(this);
    final List<Request> admitted = new ArrayList<>();
    final List<Shed> shed = new ArrayList<>();
    private final ArrayDeque<InService> inService = new ArrayDeque<>();

    int answersPerTurn = 1;
    long timeoutMillis = 1_000;
    boolean allNodesAlive = true;
    boolean reads = true;
    Runnable onAnswer = () -> {};
    long nowMillis;
    int answered;
    long lastServiceMillis;
    private long lastNumber;

    ModelNode() {
        admission.configure(true, 2_000 * MILLI);
    }

    static Operation put(int bytes) {
        var tag = new RequestTag(new RequestId(new ClientId(1), 0), 0, HybridTime.ZERO);
        var put = new Mutation.Put(Bytes.utf8("k"), Bytes.wrap(new byte[bytes]));
        return new Command.ConditionalWrite(tag, List.of(), List.of(put));
    }

    Request offer(TableId table, Operation operation, String user, boolean isBackground) {
        var tag = new RequestTag(new RequestId(new ClientId(1), ++lastNumber), 0, HybridTime.ZERO);
        var request =
                new Request(
                        tag,
                        NodeId.client(1),
                        table,
                        ShardId.NONE,
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        operation);
        admission.offer(
                request, request, user, isBackground, timeoutMillis * MILLI, nowMillis * MILLI);
        return request;
    }

    Request offer(Operation operation) {
        return offer(ORDERS, operation, "", false);
    }

    void offerPuts(int count) {
        for (int i = 0; i < count; i++) offer(put(1));
    }

    /// Runs this many turns, with this many new puts in each.
    void run(int turns, int putsPerTurn) {
        for (int turn = 0; turn < turns; turn++) {
            offerPuts(putsPerTurn);
            admission.run(nowMillis * MILLI);
            nowMillis++;
            for (int i = 0; i < answersPerTurn && !inService.isEmpty(); i++) answerNext();
        }
    }

    private void answerNext() {
        InService done = inService.remove();
        lastServiceMillis = nowMillis - done.begunNanos / MILLI;
        answered++;
        admission.finished(done.request, true, done.begunNanos, nowMillis * MILLI);
        onAnswer.run();
    }

    @Override
    public void admit(Request work, long waitedNanos) {
        admitted.add(work);
        inService.add(new InService(work, nowMillis * MILLI));
    }

    @Override
    public void shed(Request work, LaneKind kind, ShedReason reason, long retryAfterNanos) {
        shed.add(new Shed(work, reason, nowMillis));
    }

    @Override
    public void shedFor(RateLimit limit, Request work, LaneKind kind, long retryAfterNanos) {
        shed(work, kind, ShedReason.RATE_LIMIT, retryAfterNanos);
    }

    @Override
    public void setReading(NodeId client, boolean wanted) {
        reads = wanted;
    }

    @Override
    public boolean isInProgress(RequestId id) {
        return inService.stream().anyMatch(each -> each.request.id().equals(id));
    }

    @Override
    public boolean hasTable(TableId table) {
        return true;
    }

    @Override
    public boolean areAllNodesAlive() {
        return allNodesAlive;
    }
}
