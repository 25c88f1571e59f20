package io.capstan.acceptance.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.capstan.acceptance.sql.Anomaly.Level;
import io.capstan.acceptance.sql.Interleaving.History;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Each isolation level prevents the anomalies that it prevents in PostgreSQL. At weaker levels
/// they must appear, which shows that the steps do provoke them.
abstract class HermitageCases {
    private final SqlCluster cluster;

    HermitageCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @TestFactory
    Stream<DynamicTest> anAnomalyAppearsOnlyBelowTheLevelThatPreventsIt() {
        List<DynamicTest> tests = new ArrayList<>();
        for (Anomaly anomaly : Anomaly.ALL)
            for (Level level : Level.values())
                tests.add(
                        dynamicTest(anomaly.name() + " at " + level, () -> check(anomaly, level)));
        return tests.stream();
    }

    @Test
    void aDeadlockEndsOneOfItsTransactions() throws Exception {
        History history =
                run(
                        Level.READ_COMMITTED,
                        """
                        1 update h set v = 11 where id = 1
                        2 update h set v = 22 where id = 2
                        1~update h set v = 21 where id = 2
                        2~update h set v = 12 where id = 1
                        """);
        assertThat(history.allCommitted()).isFalse();
        assertThat(history.rows()).isIn("11,21", "12,22");
    }

    private void check(Anomaly anomaly, Level level) throws Exception {
        History history = run(level, anomaly.steps());
        if (level.compareTo(anomaly.preventedFrom()) >= 0)
            assertThat(anomaly.happened()).rejects(history);
        else if (!anomaly.dependsOnTiming()) assertThat(anomaly.happened()).accepts(history);
        if (level == Level.READ_COMMITTED) assertThat(history.allCommitted()).isTrue();
    }

    private History run(Level level, String steps) throws Exception {
        try (var interleaving = new Interleaving(cluster)) {
            return interleaving.run(level.name().replace('_', ' '), steps);
        }
    }
}
