package io.capstan.core.version;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.random.Randomness;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ConflictRuleTest {
    private static final Bytes KEY = Bytes.utf8("k");

    /// The writer whose writes are deletions.
    private static final int DELETER = 5;

    @Test
    void aWriteReplacesWhatItHasSeenAndNothingElse() {
        VersionedRow milk = row(1, 1, 1, VectorClock.EMPTY);
        VersionedRow bread = row(2, 1, 2, VectorClock.EMPTY);
        VersionedRow eggs = row(2, 2, 3, milk.seen());
        VersionedRow all = merged(milk, bread, eggs);
        assertThat(all.versions())
                .extracting(RowVersion::dot)
                .containsExactly(dot(2, 1), dot(2, 2));
        assertThat(merged(all, row(1, 2, 4, all.seen())).versions()).hasSize(1);
    }

    @Test
    void oneWriteThroughTwoCoordinatorsIsOneValue() {
        VersionedRow twice =
                merged(row(1, 1, 1, VectorClock.EMPTY), row(2, 1, 1, VectorClock.EMPTY));
        assertThat(twice.values(HybridTime.ofMillis(1))).hasSize(1);
        assertThat(merged(twice, row(3, 1, 2, twice.seen())).versions()).hasSize(1);
    }

    @Test
    void repeatedDeletionsLeaveOneVersion() {
        VersionedRow milk = row(1, 1, 1, VectorClock.EMPTY);
        VersionedRow all = milk;
        for (int i = 2; i < 9; i++) all = merged(all, row(1, i, DELETER, milk.seen()));
        assertThat(all.versions()).hasSize(1);
        assertThat(merged(all, row(2, 1, 2, VectorClock.EMPTY)).versions()).hasSize(2);
    }

    /// Includes writes that went through two coordinators, where some later writers saw only one of
    /// the copies.
    @ParameterizedTest
    // Cells need values that are cells; CellsTest checks the same laws with those.
    @EnumSource(value = ConflictRule.class, names = "CELLS", mode = EnumSource.Mode.EXCLUDE)
    void mergingIsCommutativeAssociativeAndIdempotent(ConflictRule conflict) {
        for (long seed = 0; seed < 40L * Integer.getInteger("capstan.rounds", 1); seed++) {
            List<VersionedRow> rows = writes(new Randomness(seed), conflict);
            for (VersionedRow a : rows)
                for (VersionedRow b : rows) {
                    VersionedRow ab = conflict.merge(a, b);
                    assertThat(conflict.merge(b, a)).isEqualTo(ab);
                    assertThat(conflict.merge(ab, b)).isEqualTo(ab);
                    for (VersionedRow c : rows)
                        assertThat(conflict.merge(ab, c))
                                .isEqualTo(conflict.merge(a, conflict.merge(b, c)));
                }
        }
    }

    /// The states of three coordinators that each write to their own copy of the row, for clients
    /// that have read any copy. A new version must never be sent without the rest of the row: a
    /// replica that has it but lacks the one before would hand out contexts that cover both.
    private static List<VersionedRow> writes(Randomness random, ConflictRule conflict) {
        List<VersionedRow> ever = new ArrayList<>();
        TreeMap<Integer, VersionedRow> rows = new TreeMap<>();
        for (int number = 1; number <= 7; number++) {
            int replica = 1 + random.below(3);
            boolean blind = ever.isEmpty() || conflict == ConflictRule.LWW || random.chance(0.3);
            VectorClock past = blind ? VectorClock.EMPTY : random.pick(ever).seen();
            boolean deletes = !past.equals(VectorClock.EMPTY) && random.chance(0.4);
            int writer = deletes ? DELETER : 1 + random.below(4);
            VersionedRow written = row(replica, number, writer, past);
            ever.add(rows.merge(replica, written, conflict::merge));
            if (random.chance(0.3))
                rows.merge(1 + random.below(3), random.pick(ever), conflict::merge);
        }
        return ever;
    }

    private static VersionedRow merged(VersionedRow first, VersionedRow... more) {
        VersionedRow all = first;
        for (VersionedRow each : more) all = ConflictRule.SIBLINGS.merge(all, each);
        return all;
    }

    private static Dot dot(int replica, int number) {
        return new Dot(new WriterIncarnation(new ReplicaId(replica), 1), number);
    }

    private static VersionedRow row(int replica, int number, int writer, VectorClock past) {
        HybridTime stamp = HybridTime.ofMillis(writer);
        return new VersionedRow(
                KEY,
                new RowVersion(
                        dot(replica, number),
                        stamp,
                        new RequestId(new ClientId(writer), 1),
                        stamp,
                        past,
                        writer == DELETER
                                ? Optional.empty()
                                : Optional.of(Bytes.utf8("v" + writer)),
                        HybridTime.ZERO));
    }
}
