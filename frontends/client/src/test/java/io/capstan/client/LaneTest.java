package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The session of a node's SQL connections, in which one write gets no answer.
class LaneTest {
    private static final int MANY = 3 * ClientOptions.WINDOW;

    private final FakeNode node = FakeNode.withThree();

    @BeforeEach
    void shareSession() {
        node.session.session().stopWaitingForAbsentNodes();
    }

    @Test
    void readsAndOtherTablesPassTheWrite() {
        node.put();
        SentRequest stalled = node.onlySent();
        for (int i = 0; i < MANY; i++) {
            node.submit(Requests.get(FakeNode.KEY));
            node.answer(node.onlySent(), FakeNode.DONE);
            putToOtherTable();
            SentRequest other = node.onlySent();
            assertThat(other.request().tag().lowestAwaited())
                    .isEqualTo(stalled.request().id().number());
            node.answer(other, FakeNode.DONE);
        }
        node.put();
        assertThat(node.sent()).hasSize(1);
    }

    @Test
    void itsOwnTableGetsOnlyAsFarAheadAsAShardRemembers() {
        node.put();
        SentRequest stalled = node.onlySent();
        for (int i = 1; i < ClientOptions.WINDOW; i++) {
            node.put();
            node.answer(node.onlySent(), FakeNode.DONE);
        }
        for (int i = 0; i < 10; i++) node.put();
        assertThat(node.sent()).isEmpty();
        node.submit(Requests.get(FakeNode.KEY));
        putToOtherTable();
        assertThat(node.sent()).hasSize(2);
        node.answer(stalled, FakeNode.DONE);
        assertThat(node.sent()).hasSize(10);
    }

    @Test
    void aTableWhoseWritesAllStallLeavesRoomForTheRest() {
        for (int i = 0; i < MANY; i++) node.put();
        assertThat(node.sent()).hasSize(ClientOptions.WINDOW);
        node.submit(Requests.get(FakeNode.KEY));
        putToOtherTable();
        assertThat(node.sent()).hasSize(2);
    }

    private void putToOtherTable() {
        node.session.submit(
                node.now,
                node.now / 1_000_000,
                new TableId(8),
                Consistency.LINEARIZABLE,
                Requests.put(FakeNode.KEY, Bytes.utf8("v")),
                Duration.ofSeconds(10));
    }
}
