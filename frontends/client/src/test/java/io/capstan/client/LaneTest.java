package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.FakeNode.SentRequest;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Operation;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The session of a node's SQL connections, in which some requests get no answer.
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

    @Test
    void aTableWhoseReadsAllStallLeavesRoomForTheRest() {
        for (int i = 0; i < MANY; i++) node.submit(Requests.get(FakeNode.KEY));
        List<SentRequest> stalled = node.sent();
        assertThat(stalled).hasSize(ClientOptions.WINDOW);
        submitTo(8, Requests.get(FakeNode.KEY));
        node.put();
        assertThat(node.sent()).hasSize(2);
        node.answer(stalled.getLast(), FakeNode.DONE);
        assertThat(node.sent()).hasSize(1);
    }

    @Test
    void largeWritesThatStallShareOneLimitWhichSmallOnesPass() {
        Bytes large = Bytes.wrap(new byte[1 << 20]);
        for (int i = 0; i < 100; i++) submitTo(9 + i % 2, Requests.put(Bytes.utf8("k" + i), large));
        List<SentRequest> stalled = node.sent();
        assertThat(stalled).hasSize(64);
        for (int i = 0; i < 10; i++) submitTo(8, Requests.delete(Bytes.utf8("k" + i)));
        assertThat(node.sent()).hasSize(10);
        node.answer(stalled.getFirst(), FakeNode.DONE);
        assertThat(node.sent()).hasSize(1);
    }

    private void putToOtherTable() {
        submitTo(8, Requests.put(FakeNode.KEY, Bytes.utf8("v")));
    }

    private void submitTo(int table, Operation operation) {
        node.session.submit(
                node.now,
                node.now / 1_000_000,
                new TableId(table),
                Consistency.LINEARIZABLE,
                operation,
                Duration.ofSeconds(10));
    }
}
