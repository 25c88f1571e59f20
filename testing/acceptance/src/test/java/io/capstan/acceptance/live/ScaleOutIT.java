package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;

/// Nodes come and go under transfers, in a database that has split itself. After each change every
/// node is near its share, and at most 1.3 times the ideal number of replicas has moved. Clients
/// see no errors but conflicts.
final class ScaleOutIT extends LiveFixture {
    private static final int MIN_SHARDS = 24;

    private final Bank bank = new Bank(100_000);
    private final Set<String> moves = new TreeSet<>();
    private Load transfers;

    @BeforeAll
    void startTheClients() {
        found(3, "--disk", "held");
        bank.create(n1.sql());
        n1.succeeds("cluster set balance.delay=3s node.replace_after=10s split.size=110KiB");
        transfers = repeat(0, this::transferForTenSeconds);
    }

    /// Up to 50 a second, on new connections to one of the two nodes that stay.
    private void transferForTenSeconds(int run) {
        bank.startClients(2, (run % 2 == 0 ? n2 : n1).sql(), scaled(100, 30), Bank.CONFLICTS);
        letPass(10_000);
        bank.stop();
    }

    private void await(Runnable assertion) {
        within(
                240,
                () -> {
                    transfers.requireNoFailure();
                    assertion.run();
                });
    }

    private long shards() {
        return n1.output("shard list sql.capstan --json").lines().count();
    }

    private BalanceReport assertIsBalanced(int nodes) {
        BalanceReport report = BalanceReport.of(n1);
        report.assertHasNoWork("move");
        assertThat(report.readyNodes()).hasSize(nodes);
        assertThat(report.replicas()).isEqualTo(3 * shards());
        report.assertIsSpread("replicas");
        report.assertIsSpread("bytes");
        return report;
    }

    /// The list of jobs keeps only the latest ones, so this collects the moves as they end.
    private void noteMoves() {
        n1.output("job list --all --json")
                .lines()
                .filter(job -> job.contains("\"work\":\"move\"") && job.contains("of sql.capstan"))
                .filter(job -> job.contains("\"state\":\"done\""))
                .forEach(job -> moves.add(firstMatch("^\\{\"[a-z]+\":(\\d+)", job)));
    }

    /// Ideally, the share of `changed` nodes among `among` moves.
    private void assertSettles(int nodes, int changed, int among) {
        int before = moves.size();
        long replicas = 3 * shards();
        await(() -> {
            noteMoves();
            assertIsBalanced(nodes);
        });
        noteMoves();
        long ideal = Math.ceilDiv(replicas * changed, among);
        assertThat((long) moves.size() - before).as("moves").isBetween(1L, ideal * 13 / 10);
    }

    @Step(1)
    void theDatabaseSplitsItself() {
        await(() -> {
            assertThat(shards()).isGreaterThanOrEqualTo(MIN_SHARDS);
            assertIsBalanced(3);
        });
        // So that the ideal is known.
        n1.succeeds("cluster set splitting=off");
    }

    @Step(2)
    void twoNewNodesGetTheirShares() {
        start(n4);
        start(n5);
        assertSettles(5, 2, 5);
        n1.succeeds("balance");
    }

    @Step(3)
    void theShareOfADrainedNodeIsSpread() {
        n1.succeeds("node drain n4");
        assertSettles(4, 1, 5);
    }

    @Step(4)
    void theShareOfADeadNodeIsSpread() {
        kill(n3);
        assertSettles(3, 1, 4);
    }

    /// The shards commit together, so their leaders stay together under the load.
    @Step(5)
    void afterTheLoadTheLeadersAreSpread() {
        transfers.stop();
        await(() -> {
            BalanceReport report = assertIsBalanced(3);
            report.assertHasNoWork("leader");
            report.assertIsSpread("leaders");
        });
    }

    @Step(6)
    void exactlyTheAcknowledgedCommitsAreThere() {
        assertThat(n1.sql().number("select count(*) from history")).isEqualTo(bank.stop());
        bank.assertNothingIsLost(n1.sql());
    }
}
