package io.capstan.overload.admission;

import static io.capstan.overload.admission.ModelNode.CARTS;
import static io.capstan.overload.admission.ModelNode.MILLI;
import static io.capstan.overload.admission.ModelNode.ORDERS;
import static io.capstan.overload.admission.ModelNode.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.core.transaction.TransactionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The model serves 1,000 requests a second.
class AdmissionTest {
    private final ModelNode node = new ModelNode();

    private void flood() {
        node.run(300, 1);
        node.run(3_500, 3);
        assertThat(node.shed).isNotEmpty();
        node.shed.clear();
    }

    private static Operation readAt(ReadTime time) {
        return new TransactionQuery.Read(new RowsToRead.Keys(List.of()), time, Optional.empty());
    }

    private void limit(RateLimit... limits) {
        Map<TableId, String> tables = Map.of(ORDERS, "orders", CARTS, "carts");
        node.admission.setRateLimits(List.of(limits), new TreeMap<>(tables));
    }

    @Test
    void aFloodIsRefusedOnArrivalWhileTheRestIsServedQuickly() {
        flood();
        int before = node.answered;
        node.run(1_000, 3);
        assertThat(node.answered - before).isEqualTo(1_000);
        assertThat(node.shed.size()).isBetween(1_900, 2_100);
        assertThat(node.admission.waiting()).isLessThan(120);
        assertThat(node.lastServiceMillis).isLessThan(100);
    }

    @Test
    void aTableCountsAsFloodedAlthoughItHasServedAsMuchInABurst() {
        node.answersPerTurn = 3;
        node.run(2_000, 3);
        node.answersPerTurn = 1;
        node.run(4_500, 3);
        assertThat(node.admission.floodedTables(node.nowMillis * MILLI)).containsExactly(ORDERS);
    }

    @Test
    void sheddingEndsWithTheFlood() {
        flood();
        node.answersPerTurn = 4;
        node.run(1_500, 3);
        assertThat(node.shed).allMatch(each -> each.atMillis() < 4_000);
        assertThat(node.admission.status(node.nowMillis * MILLI)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aClosedLoopIsNeverRefusedHoweverLongItsQueueAndAlsoAfterAPause() {
        node.timeoutMillis = 10_000;
        node.onAnswer = () -> node.offerPuts(1);
        node.offerPuts(3_000);
        node.run(7_000, 0);
        node.nowMillis += 2_000;
        node.run(4_000, 0);
        assertThat(node.admission.waiting()).isGreaterThan(2_000);
        assertThat(node.shed).isEmpty();
    }

    @Test
    void requestsThatWaitForAnElectionMeetNoLimit() {
        node.answersPerTurn = 0;
        node.allNodesAlive = false;
        node.run(900, 2);
        assertThat(node.admitted).hasSize(1_800);
    }

    @Test
    void aStallPausesTheClientThatFillsTheQueueUntilItsRequestsHaveExpired() {
        node.answersPerTurn = 0;
        node.run(600, 1);
        Operation large = put(1 << 20);
        for (int i = 0; i < 60; i++) node.offer(large);
        assertThat(node.reads).isFalse();
        node.run(1_200, 0);
        assertThat(node.reads).isTrue();
        assertThat(node.shed).isNotEmpty().allMatch(each -> each.reason() == ShedReason.DEADLINE);
        assertThat(node.admitted).noneMatch(node.shed.getLast().request()::equals);
    }

    @Test
    void releasesOtherTablesAndReadsPassAFloodOfWritesAtOnce() {
        flood();
        List<Request> passing =
                List.of(
                        node.offer(
                                new TransactionQuery.ReleaseLocks(
                                        Attempt.first(new TransactionId(1, 1)))),
                        node.offer(CARTS, put(1), "", false),
                        node.offer(new Query.Get(List.of(Bytes.utf8("k")))));
        assertThat(node.admitted.subList(node.admitted.size() - 3, node.admitted.size()))
                .isEqualTo(passing);
    }

    @Test
    void aTransactionThatHasBegunIsPreferredToANewOne() {
        flood();
        node.offerPuts(20);
        Request fresh = node.offer(readAt(ReadTime.atLeast(HybridTime.ZERO)));
        Request begun = node.offer(readAt(ReadTime.exactly(HybridTime.ofMillis(5))));
        assertThat(node.shed.getLast().request()).isEqualTo(fresh);
        assertThat(node.admitted.getLast()).isEqualTo(begun);
    }

    @Test
    void backgroundWorkYieldsToAFloodAndDoesNotStarve() {
        flood();
        node.timeoutMillis = 10_000;
        for (int i = 0; i < 100; i++) node.offer(CARTS, put(1), "", true);
        node.run(500, 3);
        assertThat(node.admitted)
                .filteredOn(each -> each.table().equals(CARTS))
                .hasSizeBetween(2, 25);
        node.run(800, 3);
        assertThat(node.admitted).filteredOn(each -> each.table().equals(CARTS)).hasSize(100);
    }

    @Test
    void aRepetitionOfARequestInProgressIsNotRefused() {
        flood();
        node.offerPuts(20);
        Request running = node.admitted.getLast();
        node.admission.offer(running, running, "", false, 500 * MILLI, node.nowMillis * MILLI);
        assertThat(node.shed).noneMatch(each -> each.request().equals(running));
    }

    @Test
    void longTurnsAdmitFewerRequests() {
        node.offerPuts(100);
        node.run(1, 0);
        node.admission.turnTook(100 * MILLI);
        node.run(1, 100);
        assertThat(node.admission.waiting()).isBetween(40, 50);
    }

    /// A store that writes 8 MB a second and stops at a backlog of 16 MB is offered 30 MB a second.
    @Test
    @Tag("slow")
    void aStoreThatIsBehindSlowsTheWritesSmoothlyAndNeverStops() {
        node.answersPerTurn = 10;
        double unwritten = 0;
        for (int millis = 0; millis < 8_000; millis += 100) {
            int before = node.admitted.size();
            for (int turn = 0; turn < 100; turn++) {
                int admitted = node.admitted.size();
                for (int i = 0; i < 3; i++) node.offer(put(10_000));
                node.run(1, 0);
                unwritten = Math.max(0, unwritten + (node.admitted.size() - admitted) * 1e4 - 8e3);
                node.admission.setStoreBacklog(Math.min(1, unwritten / 16e6));
            }
            assertThat(unwritten).isLessThan(12e6);
            if (millis > 3_000) assertThat(node.admitted.size() - before).isBetween(70, 90);
        }
    }

    @Test
    void aBacklogHoldsBackNeitherReadsNorATableThatWritesLittle() {
        node.admission.setStoreBacklog(0.9);
        node.offer(put(100_000));
        Request read = node.offer(readAt(ReadTime.atLeast(HybridTime.ZERO)));
        node.offer(put(1));
        Request other = node.offer(CARTS, put(1), "", false);
        assertThat(node.admitted.subList(1, node.admitted.size())).containsExactly(read, other);
        node.admission.setStoreBacklog(0);
        node.run(1, 0);
        assertThat(node.admission.waiting()).isZero();
    }

    @Test
    void aRateLimitAllowsABurstThenDelaysThenRefuses() {
        limit(new RateLimit("orders", "", 100));
        node.offerPuts(200);
        assertThat(node.admitted).hasSize(100);
        assertThat(node.shed).hasSize(60).allMatch(each -> each.reason() == ShedReason.RATE_LIMIT);
        node.run(201, 0);
        assertThat(node.admitted).hasSize(120);
    }

    @Test
    void aUsersLimitCountsAllTablesAndNoOtherUser() {
        limit(new RateLimit("", "ann", 2), new RateLimit("carts", "bob", 1));
        for (String user : List.of("ann", "bob"))
            for (TableId table : List.of(ORDERS, CARTS, CARTS))
                node.offer(table, put(1), user, false);
        assertThat(node.shed)
                .extracting(each -> each.request().id().number())
                .containsExactly(3L, 6L);
    }

    @Test
    void onlyAnsweredCallsTakeTokens() {
        Request read = node.offer(readAt(ReadTime.atLeast(HybridTime.ZERO)));
        limit(new RateLimit("orders", "", 1));
        assertThat(node.admission.<String>admitCall(read, "", 0, () -> null)).isNull();
        assertThat(node.admission.<String>admitCall(read, "", 0, () -> "row")).isEqualTo("row");
        assertThat(node.admission.<String>admitCall(read, "", 0, () -> "row")).isNull();
    }

    @Test
    void noCallOvertakesTheQueueOfItsLane() {
        flood();
        Request read = node.offer(readAt(ReadTime.atLeast(HybridTime.ZERO)));
        long now = node.nowMillis * ModelNode.MILLI;
        assertThat(node.admission.<String>admitCall(read, "", now, () -> "row")).isNull();
    }

    @Test
    void switchingItOffAdmitsWhatWaits() {
        flood();
        node.admission.configure(false, 0);
        node.run(10, 3);
        assertThat(node.admission.waiting()).isZero();
        assertThat(node.shed).isEmpty();
    }
}
