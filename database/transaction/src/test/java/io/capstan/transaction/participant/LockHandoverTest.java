package io.capstan.transaction.participant;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.HeldLocks;
import io.capstan.core.transaction.LockMode;
import io.capstan.core.transaction.TransactionId;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.kernel.time.TimeInterval;
import java.lang.reflect.Proxy;
import java.util.List;
import org.junit.jupiter.api.Test;

class LockHandoverTest {
    private static final HeldLocks LOCK =
            new HeldLocks(
                    Attempt.first(new TransactionId(1, 1)),
                    LockMode.EXCLUSIVE,
                    List.of(Bytes.utf8("a")));

    private long nanos;
    private final ParticipantContext onlyClock =
            (ParticipantContext)
                    Proxy.newProxyInstance(
                            getClass().getClassLoader(),
                            new Class<?>[] {ParticipantContext.class},
                            (_, _, _) ->
                                    new CurrentTime(
                                            nanos, new TimeInterval(0, 0), HybridTime.ZERO));
    private final LockHandover handover = new LockHandover(onlyClock);
    private final LockRequests locks = new LockRequests(onlyClock);

    @Test
    void locksThatArriveAfterTheWaitAreIgnored() {
        letAnOfferExpire();
        deliver();
        assertThat(locks.held()).isEmpty();
    }

    @Test
    void aSecondOfferInTheSameTermBringsTheLocks() {
        letAnOfferExpire();
        handover.offered(3, false);
        deliver();
        assertThat(locks.held()).containsExactly(LOCK);
    }

    private void letAnOfferExpire() {
        handover.offered(3, false);
        for (; handover.isReceiving(); nanos += 50_000_000) handover.tick();
    }

    private void deliver() {
        handover.received(new TransactionQuery.HandOverLocks(3, 0, 1, List.of(LOCK)), locks);
    }
}
