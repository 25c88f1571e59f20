package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;

/// A table of a thousand shards is left alone on nodes with heaps of 512 MiB.
final class IdleShardsIT extends LiveFixture {
    private static final int MEASURED_MILLIS = scaled(10_000, 30_000);

    private ImportedTable table;

    @BeforeAll
    void letTheShardsRest() {
        cluster.addJvmOption("-Xmx512m");
        found(3);
        table = createTable("many", "--deadline 60 --shards " + scaled(100, 1000));
        awaitLeaders();
        within(
                300,
                () -> {
                    BalanceReport report = BalanceReport.of(n1);
                    assertThat(report.readyNodes()).hasSize(3);
                    report.assertHasNoWork("leader");
                });
        letPass(20_000);
    }

    @Step(1)
    void eachNodeUsesLessThanATwentiethOfACore() {
        Map<ClusterNode, Long> before =
                cluster.members().stream()
                        .collect(Collectors.toMap(node -> node, ProcessUsage::processorMillis));
        letPass(MEASURED_MILLIS);
        before.forEach((node, millis) ->
                assertThat(ProcessUsage.processorMillis(node) - millis)
                        .as(node.name())
                        .isLessThan(MEASURED_MILLIS / 20));
    }

    @Step(2)
    void theShardsWakeForWritesAndReads() {
        table.load(Rows.text(scaled(1000, 5000)));
        table.assertNothingIsLost();
    }
}
