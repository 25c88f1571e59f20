package io.capstan.checker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.history.Value;
import io.capstan.checker.linearizability.CheckLimits;
import io.capstan.checker.linearizability.Verdict;
import io.capstan.checker.report.Anomaly;
import io.capstan.checker.report.AnomalyReport;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/// Compares the checker with executions: those of a brute-force search, and those of seeded stores.
class IsolationDefinitionTest {
    private static final int HISTORIES = Integer.getInteger("capstan.histories", 120);

    @Test
    void theCheckerAgreesWithTryingEveryOrder() {
        int violated = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            var shape =
                    new SeededStore.Shape(
                            random.nextBoolean(),
                            random.nextInt(4, 8),
                            3,
                            random.nextInt(1, 4),
                            100);
            List<Transaction> history =
                    withWrongRead(
                            SeededStore.run(seed, IsolationLevel.all().get(seed % 5), shape),
                            random);
            for (IsolationLevel level : IsolationLevel.all()) {
                if (!level.implies(IsolationLevel.READ_COMMITTED)) continue;
                List<Anomaly> violations = check(history, shape, level).violations();
                assertThat(violations.isEmpty())
                        .as("seed %s, %s: %s", seed, level, history)
                        .isEqualTo(new BruteForceIsolation(history, level).isPossible());
                violations.forEach(
                        anomaly -> anomaly.cycles().forEach(IsolationDefinitionTest::assertSimple));
                if (!violations.isEmpty()) violated++;
            }
        }
        assertThat(violated).isBetween(2 * HISTORIES, 10 * HISTORIES);
    }

    @Test
    void aStoreSatisfiesItsLevel() {
        for (int seed = 0; seed < HISTORIES / 4; seed++) {
            IsolationLevel level = IsolationLevel.all().get(seed % IsolationLevel.all().size());
            var shape = new SeededStore.Shape(seed % 2 == 0, 120, 5, 5, 16);
            assertThat(check(SeededStore.run(seed, level, shape), shape, level).verdict())
                    .as("seed %s, %s", seed, level)
                    .isEqualTo(new Verdict.Valid());
        }
    }

    @Test
    void aStoreViolatesTheNextStrongerLevel() {
        List<IsolationLevel> levels =
                List.of(
                        IsolationLevel.READ_UNCOMMITTED,
                        IsolationLevel.READ_COMMITTED,
                        IsolationLevel.SNAPSHOT_ISOLATION,
                        IsolationLevel.SERIALIZABLE,
                        IsolationLevel.SERIALIZABLE.with(IsolationLevel.Order.PROCESS),
                        IsolationLevel.STRICT_SERIALIZABLE);
        for (int i = 1; i < levels.size(); i++) {
            for (boolean lists : List.of(true, false)) {
                var shape = new SeededStore.Shape(lists, 300, 4, 4, 16);
                assertThat(
                                check(
                                                SeededStore.run(1, levels.get(i - 1), shape),
                                                shape,
                                                levels.get(i))
                                        .violations())
                        .as("%s, %s", levels.get(i), shape)
                        .isNotEmpty();
            }
        }
    }

    @Test
    void aLimitGivesUnknownAndIsNamed() {
        List<Transaction> history =
                SeededStore.run(
                        1,
                        IsolationLevel.SERIALIZABLE,
                        new SeededStore.Shape(false, 100, 5, 5, 100));
        Map.of(
                        "step limit",
                        new CheckLimits(1, 1 << 30, () -> false),
                        "memory limit",
                        new CheckLimits(1 << 30, 1, () -> false),
                        "time limit",
                        new CheckLimits(1 << 30, 1 << 30, () -> true))
                .forEach((name, limits) ->
                        assertThat(
                                        TransactionChecker.rwRegister(
                                                        history,
                                                        IsolationLevel.SERIALIZABLE,
                                                        limits)
                                                .verdict())
                                .isInstanceOf(Verdict.Unknown.class)
                                .asString()
                                .contains(name));
    }

    private static void assertSimple(Anomaly.Cycle cycle) {
        List<String> tails =
                new ArrayList<>(cycle.edges().stream().map(edge -> edge.from().name()).toList());
        Collections.rotate(tails, -1);
        assertThat(cycle.edges().stream().map(edge -> edge.to().name()).distinct().toList())
                .isEqualTo(tails);
    }

    /// Lets the reads of one key in one transaction return what some of the key's writes would
    /// give.
    private static List<Transaction> withWrongRead(
            List<Transaction> history, SplittableRandom random) {
        int victim = random.nextInt(history.size());
        List<Step> steps = history.get(victim).steps();
        Value key = steps.getFirst().key();
        List<Step> all = history.stream().flatMap(each -> each.steps().stream()).toList();
        Value value = Value.nil();
        for (Step step : random.nextInt(4) == 0 ? all.reversed() : all) {
            if (!step.isRead() && step.key().equals(key) && random.nextBoolean())
                value = SeededStore.after(step, value);
        }
        Step wrong = Step.read(key, value);
        List<Transaction> changed = new ArrayList<>(history);
        changed.set(
                victim,
                new Transaction(
                        history.get(victim).span(),
                        steps.stream()
                                .map(step -> step.isRead() && step.key().equals(key) ? wrong : step)
                                .toList()));
        return changed;
    }

    private static AnomalyReport check(
            List<Transaction> history, SeededStore.Shape shape, IsolationLevel level) {
        return shape.lists()
                ? TransactionChecker.listAppend(history, level, CheckLimits.standard())
                : TransactionChecker.rwRegister(history, level, CheckLimits.standard());
    }
}
