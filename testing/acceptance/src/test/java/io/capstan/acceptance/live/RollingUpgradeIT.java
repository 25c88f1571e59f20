package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;

/// Three nodes of release 0.5 are upgraded one by one. All the time that release's command imports
/// rows, today's client counts, and a SQL client of each node transfers money.
final class RollingUpgradeIT extends LiveFixture {
    /// A SQL client loses its connection when its node stops.
    private static final String TOLERATED = Bank.CONFLICTS + "|08...|57P0[13]";

    private final Bank bank = new Bank(scaled(2_000, 100_000));
    private final List<ImportedTable> tables = new ArrayList<>();
    private final List<RunningCommand> imports = new ArrayList<>();
    private Load counter;

    @BeforeAll
    void startTheLoadOnTheEarlierRelease() {
        useRelease(Release.V0_5);
        found(3);
        bank.create(n1.sql());
        startImport(createTable("words", "--shards 3"));
        startImport(createTable("carts", "--shards 3 " + QUORUM));
        Table words =
                cluster.closeLater(clientBuilder().deadline(Duration.ofMinutes(1)).build())
                        .table("words");
        counter = repeat(50, n -> count(words, n));
        for (ClusterNode node : cluster.members())
            bank.startClients(1, node.sql(), scaled(200, 20), TOLERATED);
        awaitService();
    }

    private void startImport(ImportedTable table) {
        int rate = scaled(30, 500);
        tables.add(table);
        imports.add(
                table.importOf(
                                Rows.text(rate * 1200),
                                capstan.of(Release.V0_5),
                                "--deadline 60 --rate " + rate)
                        .spawn());
    }

    /// Fails if the write before it was lost, or this one is applied twice.
    private static void count(Table table, int number) {
        Optional<Bytes> before =
                number == 0 ? Optional.empty() : Optional.of(Bytes.utf8("#" + (number - 1)));
        assertThat(table.compareAndSet(Bytes.utf8("counter"), before, Bytes.utf8("#" + number)))
                .isTrue();
    }

    private void awaitService() {
        awaitLeaders();
        tables.forEach(table -> table.awaitMore(scaled(20, 1000)));
        counter.awaitMore(10);
        bank.awaitMore(scaled(3, 50));
    }

    private void upgrade(ClusterNode node) {
        within(60, () -> assertThat(node.statusOf("/safe-to-stop")).isEqualTo(200));
        assertThat(node.terminate()).isTrue();
        counter.awaitMore(5);
        SqlLogin other = after(node).sql();
        long transfers = other.number("select count(*) from history");
        within(
                30,
                () ->
                        assertThat(other.number("select count(*) from history"))
                                .isGreaterThan(transfers));
        restartWith(Release.CURRENT, node);
        awaitService();
    }

    @Step(1)
    void theStatusListsOnlyTheCorrectionsSinceThatRelease() {
        assertThat(capstan.output("upgrade status"))
                .contains("other sessions get 55006")
                .doesNotContain("wait for open readers", "whole row");
        n1.sql().run("CREATE TABLE docs (id int PRIMARY KEY, hidden boolean)");
        n1.sql().run("CREATE POLICY shown ON docs USING (to_jsonb(docs) ->> 'hidden' IS NULL)");
        assertThat(capstan.output("upgrade status")).contains("whole row");
    }

    @Step(2)
    void bothReleasesServeSideBySide() {
        upgrade(n1);
        upgrade(n2);
    }

    @Step(3)
    void theVersionIsNotRaisedWhileANodeIsOld() {
        capstan.fails("upgrade finish").contains("n3");
    }

    @Step(4)
    void theClusterReachesVersion16UnderLoad() {
        upgrade(n3);
        capstan.succeeds("upgrade finish");
        within(
                30,
                () ->
                        assertThat(matches("^n\\d +(\\d+) ", capstan.output("upgrade status")))
                                .containsExactly("16", "16", "16"));
        awaitService();
    }

    @Step(5)
    void noAcknowledgedWriteIsLost() {
        for (RunningCommand running : imports) {
            assertThat(running.isRunning()).as(running.text()).isTrue();
            running.kill();
        }
        counter.stop();
        bank.stop();
        tables.forEach(ImportedTable::assertNothingIsLost);
        bank.assertNothingIsLost(n1.sql());
        assertThat(n2.sql("check database")).isEmpty();
        capstan.succeeds("shard verify --wait 60");
        assertNoDefectIsLogged();
    }
}
