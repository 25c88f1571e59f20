package io.capstan.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.Timer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TimersTest {
    private static final ActorAddress ONE = address(1);
    private static final ActorAddress TWO = address(2);
    private static final Timer ELECTION = new Timer("election");

    private final Timers timers = new Timers(25);

    private static ActorAddress address(long shard) {
        return new ActorAddress(new NodeId(1), new ShardId(shard), new ReplicaId(1));
    }

    private List<Timers.DueTimer> dueAt(long nanos) {
        List<Timers.DueTimer> due = new ArrayList<>();
        for (Timers.DueTimer next = timers.poll(nanos); next != null; next = timers.poll(nanos))
            due.add(next);
        return due;
    }

    @Test
    void timersFireInTheOrderOfTheirDeadlines() {
        timers.schedule(ONE, ELECTION, 30);
        timers.schedule(TWO, ELECTION, 20);

        assertThat(timers.nextDeadline()).isEqualTo(20);
        assertThat(dueAt(19)).isEmpty();
        assertThat(dueAt(30))
                .containsExactly(
                        new Timers.DueTimer(TWO, ELECTION), new Timers.DueTimer(ONE, ELECTION));
        assertThat(timers.nextDeadline()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aRescheduledTimerFiresOnceAtItsLastDeadline() {
        timers.schedule(ONE, ELECTION, 10);
        timers.schedule(ONE, ELECTION, 40);
        assertThat(dueAt(39)).isEmpty();
        assertThat(dueAt(40)).hasSize(1);

        timers.schedule(ONE, ELECTION, 90);
        timers.schedule(ONE, ELECTION, 60);
        assertThat(dueAt(60)).hasSize(1);
        assertThat(dueAt(100)).isEmpty();
    }

    @Test
    void aCancelledTimerNeverFires() {
        timers.schedule(ONE, ELECTION, 10);
        timers.schedule(TWO, ELECTION, 10);
        timers.cancel(ONE, ELECTION);
        timers.cancelAll(TWO);

        assertThat(timers.nextDeadline()).isEqualTo(Long.MAX_VALUE);
        assertThat(dueAt(100)).isEmpty();
    }

    @Test
    void heartbeatsOfManyGroupsShareOneTick() {
        timers.schedule(ONE, Timers.HEARTBEAT, 101);
        timers.schedule(TWO, Timers.HEARTBEAT, 119);

        assertThat(timers.nextDeadline()).isEqualTo(125);
        assertThat(dueAt(125)).hasSize(2);
    }
}
