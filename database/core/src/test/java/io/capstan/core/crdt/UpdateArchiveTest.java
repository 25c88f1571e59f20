package io.capstan.core.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A counter whose replicas are separated for longer than its row can remember.
@Tag("slow")
class UpdateArchiveTest {
    private final Replica a = new Replica(1);
    private final Replica b = new Replica(2);
    private final Replica c = new Replica(3);
    private final List<Replica> all = List.of(a, b, c);
    private long clients = 1_000;
    private long millis = 1_000;

    UpdateArchiveTest() {
        all.forEach(each -> each.chunkRecords = 2);
    }

    /// One increment of a new client, which all these coordinators get.
    private void increment(Replica... coordinators) {
        millis += 4_000;
        all.forEach(each -> each.millis = millis);
        RequestTag tag = Replica.tag(++clients, 1, millis);
        for (Replica each : coordinators)
            assertThat(each.write(tag, CrdtUpdate.increment(1).toPut(Replica.KEY))).isEmpty();
    }

    @Test
    void theRowStaysSmallHoweverManyIdsAreStored() {
        increment(a, b);
        for (int i = 1; i < 5_000; i++) increment(a);
        assertThat(Objects.requireNonNull(a.row).weight()).isLessThan(600);
        a.exchange(b);
        assertThat(b.check()).isTrue();
        a.exchange(b);
        assertThat(a.check()).isFalse();
        assertThat(a.json()).isEqualTo("5000");
    }

    @Test
    void aReplicaThatWasOnlyDownCausesNoSearch() {
        for (int i = 0; i < 10; i++) increment(a);
        increment(b);
        a.exchange(b);
        assertThat(a.check()).isFalse();
        a.completeAfter(60_000);
        a.update(CrdtUpdate.increment(1));
        assertThat(a.state().archive.isEmpty()).isTrue();
        assertThat(a.json()).isEqualTo("12");
    }

    @Test
    void aFullArchiveTakesNoMore() {
        for (int i = 0; i < 10; i++) increment(a);
        CrdtState state = a.state();
        state.archive.series.replaceAll((first, its) ->
                its.then(
                        new UpdateArchive.Series(
                                its.last(),
                                0,
                                0,
                                CrdtLimits.MAX_ARCHIVED_UPDATES,
                                0,
                                VectorClock.EMPTY,
                                0)));
        a.hold(state);
        a.chunks.clear();
        for (int i = 0; i < 10; i++) increment(a);
        assertThat(a.chunks).isEmpty();
    }

    @Test
    void everyCheckedStateCountsEachKnownIncrementOnce() {
        Random random = new Random(1);
        List<Set<Long>> known = List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        for (int step = 1; step <= 300; step++) {
            int one = random.nextInt(3);
            int other = random.nextInt(3);
            if (step % 40 == 0) {
                for (int i = 0; i < 3; i++) exchange(i, (i + 1) % 3, known);
                all.forEach(each ->
                        each.horizon =
                                new Horizon(
                                        HybridTime.ofMillis(millis),
                                        HybridTime.ofMillis(Math.max(0, millis - 400_000))));
            } else if (random.nextInt(8) == 0) {
                exchange(one, other, known);
            } else {
                increment(all.get(one), all.get(other));
                known.get(one).add(clients);
                known.get(other).add(clients);
            }
            Replica read = all.get(one);
            if (random.nextInt(3) == 0) read.check();
            if (read.row != null && !ArchiveRows.isUnchecked(read.row))
                assertThat(read.json())
                        .as("step %d", step)
                        .isEqualTo(Integer.toString(known.get(one).size()));
        }
    }

    private void exchange(int one, int other, List<Set<Long>> known) {
        all.get(one).exchange(all.get(other));
        known.get(one).addAll(known.get(other));
        known.get(other).addAll(known.get(one));
    }

    @Test
    void theStoredBytesStayAsTheyAre() {
        for (int i = 0; i < 5; i++) increment(a);
        var chunk = List.copyOf(a.chunks.values()).getFirst();
        assertThat(
                        List.of(
                                CrdtStateCodec.encode(a.state()).hex(),
                                chunk.key().hex(),
                                chunk.versions().getFirst().resultCache().hex()))
                .containsExactly(
                        "02010001000000000000000101050000000000000001010588a40101025e0100000000000000010102b89401010000000100000000000000010101000000000000000101050000000000000005000000000000000500000300000000000003eb0101000000000000000101030100000000000000000100d8b301ffffffffffffffff7fc86500000000000003ec0101000000000000000101040100000000000000000100f8d201ffffffffffffffff7fe8840100000000000003ed010100000000000000010105010000000000000000010098f201ffffffffffffffff7f88a401",
                        "61008b51faabf1452e6000000000000000010105002900006172636869766564207570646174657300",
                        "01016b00000000000003e90123010000000000000001010101000000000000000001009875ffffffffffffffff7f882700000000000003ea012401000000000000000101020100000000000000000100b89401ffffffffffffffff7fa846");
    }
}
