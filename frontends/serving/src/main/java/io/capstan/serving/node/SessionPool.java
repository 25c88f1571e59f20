package io.capstan.serving.node;

import io.capstan.client.ClientOptions;
import io.capstan.client.ClientRequest;
import io.capstan.client.FinishedRequest;
import io.capstan.client.PortSession;
import io.capstan.client.Requester;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.GatewayLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Sends the requests of many clients through a few sessions of the request port.
///
/// A session has [ClientOptions#WINDOW] numbers in flight, so one slow request would hold up all
/// others. A request therefore takes the first session with room. Every write begins after all
/// writes that the pool has finished, whichever sessions they took.
public final class SessionPool {
    /// With all of them full, requests wait in the sessions, which shed load as a client does.
    private static final int MAX_SESSIONS = 16;

    /// A shorter answer is not charged.
    private static final int FREE_ANSWER_BYTES = 8 << 10;

    /// A gateway decodes an answer, and encodes it for its client.
    private static final int ANSWER_COPIES = 3;

    private record Callback(boolean isPlainRead, Consumer<NodeOutcome> then) {}

    /// An outcome that waits for the end of the host's turn.
    private record Answer(NodeOutcome outcome, Consumer<NodeOutcome> then, MemoryAccount account) {}

    private final NodeMemory memory;
    private final Runnable onShedding;
    private final GatewayLoop loop;
    private final PortAccess access;
    private final NodeId self;
    private final List<PooledSession> sessions = new ArrayList<>();
    private SessionToken newestWrite = SessionToken.NONE;
    private int overflows;

    /// For a few small requests.
    public SessionPool(GatewayLoop loop, PortAccess access, NodeId self) {
        this(loop, access, self, NodeMemory.UNLIMITED, () -> {});
    }

    SessionPool(
            GatewayLoop loop,
            PortAccess access,
            NodeId self,
            NodeMemory memory,
            Runnable onShedding) {
        this.memory = memory;
        this.onShedding = onShedding;
        this.loop = loop;
        this.access = access;
        this.self = self;
    }

    public void submit(ClientRequest request, Requester requester, Consumer<NodeOutcome> then) {
        sessionWithRoom().submit(request, requester, then);
    }

    /// Whether a further request would have to wait in its session.
    boolean isFull() {
        return sessions.size() == MAX_SESSIONS
                && sessions.stream().noneMatch(each -> each.session.hasRoom());
    }

    /// An answer is charged until its gateway gets it. A read without memory is refused instead.
    private Answer charged(NodeOutcome outcome, Callback callback) {
        MemoryAccount account = memory.openAccount();
        long bytes = outcome instanceof Outcome.Done done ? bytesOf(done.result()) : 0;
        if (bytes > FREE_ANSWER_BYTES && !account.tryTake(ANSWER_COPIES * bytes)) {
            if (callback.isPlainRead) return new Answer(Cluster.NO_MEMORY, callback.then, account);
            account.take(ANSWER_COPIES * bytes);
        }
        return new Answer(outcome, callback.then, account);
    }

    private static long bytesOf(Result result) {
        long bytes = result instanceof Result.ProgramOutput(Bytes output) ? output.length() : 0;
        if (result instanceof Result.Rows found)
            for (Row row : found.rows()) bytes += row.key().length() + row.value().length();
        return bytes;
    }

    private PooledSession sessionWithRoom() {
        for (PooledSession each : sessions) if (each.session.hasRoom()) return each;
        if (sessions.size() == MAX_SESSIONS)
            return sessions.get(Math.floorMod(overflows++, MAX_SESSIONS));
        sessions.add(new PooledSession());
        return sessions.getLast();
    }

    /// Ends the open requests as refused or unknown.
    public void close() {
        List<PooledSession> open = List.copyOf(sessions);
        sessions.clear();
        open.forEach(PooledSession::close);
    }

    private final class PooledSession {
        private final NodeId endpoint = NodeId.client(loop.randomLong());
        private final PortSession session;
        private final Map<Long, Callback> callbacks = new LinkedHashMap<>();
        private final ArrayDeque<Answer> answers = new ArrayDeque<>();
        private final Runnable drain = this::drain;
        private boolean isDrainScheduled;
        private long timerNanos = Long.MAX_VALUE;
        private Runnable cancelTimer = () -> {};

        PooledSession() {
            access.open().accept(endpoint);
            session =
                    new PortSession(
                            access.port(),
                            this::answered,
                            endpoint,
                            new ClientId(loop.randomLong()),
                            self,
                            new Randomness(loop.randomLong()),
                            ClientOptions.DEFAULT);
            session.share();
        }

        void submit(ClientRequest request, Requester requester, Consumer<NodeOutcome> then) {
            if (newestWrite.seen().isAfter(session.session().token().seen()))
                session.session().merge(newestWrite);
            var callback =
                    new Callback(
                            request.ask() instanceof Query query && !query.isTransactional(), then);
            NodeOutcome called = session.tryCall(request, requester);
            if (called != null) answers.add(charged(called, callback));
            else
                callbacks.put(
                        session.submit(
                                loop.monotonicNanos(), loop.wallMillis(), request, requester),
                        callback);
            drainSoon();
        }

        /// Called in the host's turn, so the callbacks run after it.
        private void answered(RequestId id, NodeOutcome outcome) {
            if (outcome instanceof Refusal refused && refused.code() == ErrorCode.OVERLOADED)
                onShedding.run();
            session.answered(id, outcome, loop.monotonicNanos());
            takeResults();
            drainSoon();
        }

        private void takeResults() {
            for (FinishedRequest result : session.drainResults())
                answers.add(
                        charged(
                                result.outcome(),
                                Objects.requireNonNull(callbacks.remove(result.ticket()))));
        }

        private void drainSoon() {
            if (!isDrainScheduled) loop.execute(drain);
            isDrainScheduled = true;
        }

        private void drain() {
            isDrainScheduled = false;
            takeResults();
            while (!answers.isEmpty()) finish(answers.remove());
            long next = session.nextTimerNanos();
            if (next >= timerNanos) return;
            cancelTimer.run();
            timerNanos = next;
            cancelTimer =
                    loop.schedule(
                            Duration.ofNanos(Math.max(0, next - loop.monotonicNanos())),
                            this::elapsed);
        }

        private void finish(Answer answer) {
            answer.account.close();
            if (answer.outcome() instanceof Outcome.Done done
                    && !(done.result() instanceof Result.Rows)
                    && done.stamp().isAfter(newestWrite.seen()))
                newestWrite = new SessionToken(done.stamp(), HybridTime.ZERO, new TreeMap<>());
            try {
                answer.then.accept(answer.outcome);
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError defect) {
                // The other clients must still get their answers.
                loop.reportDefect(defect);
            }
        }

        private void elapsed() {
            timerNanos = Long.MAX_VALUE;
            session.elapsed(loop.monotonicNanos());
            drain();
        }

        void close() {
            cancelTimer.run();
            session.close(loop.monotonicNanos());
            access.close().accept(endpoint);
            drainSoon();
        }
    }
}
