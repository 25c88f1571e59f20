package io.capstan.core.crdt;

import static io.capstan.core.crdt.Replica.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.RequestTag;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.VersionedRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random histories of three replicas, with retries at other replicas and old rows that arrive
/// late. A model that forgets nothing says what each replica must show.
@Tag("slow")
class MergeLawsTest {
    private static final int SEEDS = Integer.getInteger("crdt.seeds", 25);
    private static final int STEPS = 72;

    /// An increment of field `n` or an addition to field `s`; or the removal of those at `removes`.
    private record Step(
            RequestTag tag,
            CrdtUpdate update,
            long amount,
            String element,
            List<Integer> removes) {}

    /// A row, and the steps that it includes.
    private record Snapshot(VersionedRow row, TreeSet<Integer> steps) {}

    private static final class History {
        final Randomness random;
        final List<Replica> replicas = List.of(new Replica(1), new Replica(2), new Replica(3));
        final List<TreeSet<Integer>> known =
                List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
        final List<Step> steps = new ArrayList<>();
        final List<Snapshot> snapshots = new ArrayList<>();
        long millis = 1_000;

        History(long seed) {
            random = new Randomness(seed);
            for (int i = 0; i < STEPS; i++) {
                int at = random.below(3);
                replicas.get(at).millis = ++millis;
                if (random.chance(0.1)) replicas.get(at).restart();
                if (i % (STEPS / 4) == STEPS / 4 - 1) settle();
                else if (steps.isEmpty() || random.chance(0.4)) apply(at, newStep(at));
                else if (random.chance(0.4))
                    apply(at, Math.max(0, steps.size() - 1 - random.below(4)));
                else receive(at, random.pick(snapshots));
                assertThat(replicas.get(at).json())
                        .as("seed %d, step %d", seed, i)
                        .isEqualTo(expected(at));
            }
        }

        /// Every replica gets everything, and then enough time passes to forget the updates.
        private void settle() {
            for (int at = 0; at < 3; at++) for (Snapshot each : snapshots) receive(at, each);
            // No older state is on its way any more.
            snapshots.clear();
            VersionedRow row = replicas.getFirst().row;
            if (row != null) snapshots.add(new Snapshot(row, new TreeSet<>(known.getFirst())));
            millis += 60_000;
            for (Replica each : replicas)
                if (random.nextBoolean()) each.settleAfter(millis - each.millis);
                else each.completeAfter(millis - each.millis);
        }

        private int newStep(int at) {
            RequestTag tag = Replica.tag(steps.size() + 1, 1, millis);
            String element = "e" + random.below(3);
            long amount = random.between(1, 1_000_000);
            Bytes context = replicas.get(at).context();
            steps.add(
                    switch (random.below(6)) {
                        case 0, 1 ->
                                new Step(
                                        tag,
                                        CrdtUpdate.increment(amount).in("n"),
                                        amount,
                                        "",
                                        List.of());
                        case 2, 3 ->
                                new Step(
                                        tag,
                                        CrdtUpdate.add(element).in("s"),
                                        0,
                                        element,
                                        List.of());
                        case 4 ->
                                removal(
                                        tag,
                                        CrdtUpdate.remove(element).in("s").withContext(context),
                                        at,
                                        element);
                        default ->
                                removal(
                                        tag,
                                        CrdtUpdate.delete().in("n").withContext(context),
                                        at,
                                        "");
                    });
            return steps.size() - 1;
        }

        private Step removal(RequestTag tag, CrdtUpdate update, int at, String element) {
            return new Step(
                    tag,
                    update,
                    0,
                    "",
                    live(at).stream()
                            .filter(each -> steps.get(each).element.equals(element))
                            .toList());
        }

        private void apply(int at, int index) {
            Replica replica = replicas.get(at);
            if (replica.write(steps.get(index).tag, steps.get(index).update.toPut(KEY)).isPresent())
                return;
            known.get(at).add(index);
            snapshots.add(
                    new Snapshot(
                            Objects.requireNonNull(replica.row), new TreeSet<>(known.get(at))));
        }

        private void receive(int at, Snapshot snapshot) {
            replicas.get(at).merge(snapshot.row);
            known.get(at).addAll(snapshot.steps);
        }

        private Set<Integer> live(int at) {
            TreeSet<Integer> live = new TreeSet<>(known.get(at));
            for (int each : known.get(at)) steps.get(each).removes.forEach(live::remove);
            live.removeIf(each -> steps.get(each).amount == 0 && steps.get(each).element.isEmpty());
            return live;
        }

        private String expected(int at) {
            long sum = live(at).stream().mapToLong(each -> steps.get(each).amount).sum();
            TreeSet<String> elements = new TreeSet<>();
            for (int each : live(at))
                if (steps.get(each).amount == 0) elements.add(steps.get(each).element);
            TreeMap<String, CrdtValue> fields = new TreeMap<>();
            if (sum != 0) fields.put("n", new CrdtValue.Counter(sum));
            if (!elements.isEmpty()) fields.put("s", new CrdtValue.Set(elements));
            return fields.isEmpty() ? "" : new CrdtValue.Map(fields).toJson();
        }
    }

    @Test
    void replicasShowEachUpdateOnceUnlessARemovalHasSeenItAndMergingIsAJoin() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            History history = new History(seed);
            for (int i = 0; i < 10; i++)
                checkLaws(
                        history.random.pick(history.snapshots).row,
                        history.random.pick(history.snapshots).row,
                        history.random.pick(history.snapshots).row);
        }
    }

    private static void checkLaws(VersionedRow a, VersionedRow b, VersionedRow c) {
        ConflictRule rule = ConflictRule.CRDT;
        assertThat(rule.merge(a, a)).isEqualTo(a);
        assertThat(rule.merge(a, b)).isEqualTo(rule.merge(b, a));
        assertThat(rule.merge(rule.merge(a, b), c)).isEqualTo(rule.merge(a, rule.merge(b, c)));
        assertThat(joined(a, a)).isEqualTo(joined(a));
        assertThat(joined(a, b)).isEqualTo(joined(b, a));
        assertThat(joined(a, b, c)).isEqualTo(joined(b, c, a));
    }

    private static Bytes joined(VersionedRow... rows) {
        CrdtState state = new CrdtState();
        for (VersionedRow row : rows) state.join(CrdtState.of(row));
        return CrdtStateCodec.encode(state);
    }
}
