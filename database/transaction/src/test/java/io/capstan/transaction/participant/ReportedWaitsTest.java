package io.capstan.transaction.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.LockRequest;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.WaitPolicy;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A holder of row `a` has reported that it waits for a third transaction, in another shard.
class ReportedWaitsTest {
    private static final Attempt HOLDER = Attempt.first(new TransactionId(1, 1));
    private static final Attempt WAITER = Attempt.first(new TransactionId(2, 1));
    private static final Attempt THIRD = Attempt.first(new TransactionId(3, 1));

    /// Only its identity matters.
    private static final Request REQUEST =
            new Request(
                    new RequestTag(new RequestId(new ClientId(1), 1), 1, HybridTime.ZERO),
                    NodeId.client(1),
                    new TableId(7),
                    ShardId.NONE,
                    0,
                    Consistency.LINEARIZABLE,
                    SessionToken.NONE,
                    TraceContext.NONE,
                    new TransactionQuery.PassQueue(HOLDER));

    private List<Attempt> toldBlockers = List.of();
    private final LockRequests locks =
            new LockRequests(
                    (ParticipantContext)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {ParticipantContext.class},
                                    (_, method, arguments) -> {
                                        if (method.getName().equals("now"))
                                            return new CurrentTime(
                                                    0, new TimeInterval(0, 0), HybridTime.ZERO);
                                        if (method.getName().equals("done"))
                                            toldBlockers =
                                                    ((TransactionResult.LockPending) arguments[0])
                                                            .blockers();
                                        return null;
                                    }));

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepeatedRequestKeepsTheWaitAndANewLockEndsIt(boolean takesFastPath) {
        lock(HOLDER, "a", takesFastPath);
        locks.renew(new TransactionQuery.RenewLocks(HOLDER, List.of(THIRD), false));

        lock(HOLDER, "a", takesFastPath);
        assertThat(blockersOfWaiter()).containsExactly(HOLDER, THIRD);

        lock(HOLDER, "b", takesFastPath);
        assertThat(blockersOfWaiter()).containsExactly(HOLDER);
    }

    private List<Attempt> blockersOfWaiter() {
        lock(WAITER, "a", false);
        locks.tick();
        return toldBlockers;
    }

    private void lock(Attempt attempt, String key, boolean takesFastPath) {
        var target = new RowsToRead.Keys(List.of(Bytes.utf8(key)));
        var lock =
                new LockRequest(attempt, LockMode.EXCLUSIVE, WaitPolicy.WAIT, 0, HybridTime.ZERO);
        if (takesFastPath) assertThat(locks.lockIfFree(target, lock, () -> key)).isEqualTo(key);
        else locks.lock(REQUEST, target, lock);
    }
}
