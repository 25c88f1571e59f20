package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.acceptance.process.Invocation;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import org.junit.jupiter.api.BeforeAll;

/// A SQL database is restored in place on a secure node.
final class RestoreInPlaceIT extends LiveFixture {
    private static final int ROWS = scaled(5_000, 100_000);

    private SqlLogin shop;

    @BeforeAll
    void saveADatabase() {
        cluster.useCertificates("ann");
        found(1);
        n1.sql().in("postgres").run("create database shop");
        shop = n1.sql().in("shop");
        shop.run(
                "begin",
                "create table big (id int primary key, code int unique, tag int)",
                "create index on big (tag)",
                "insert into big select g, g, g from generate_series(1, " + ROWS + ") g",
                "commit");
        n1.succeeds("backup create --table sql.shop", file("backups"));
    }

    private Invocation restore(String options) {
        return n1.command("backup restore --replace --yes " + options, file("backups"));
    }

    private void assertSoundWith(int rows) {
        assertThat(shop.number("select count(*) from big")).isEqualTo(rows);
        capstan.succeeds("sql check --database shop");
    }

    private Load startWriter(int firstId) {
        SqlSession session = shop.open();
        Load writer =
                repeat(
                        scaled(20, 0),
                        n ->
                                session.run(
                                        "insert into big values (%1$d, %1$d, 0)"
                                                .formatted(firstId + n)));
        writer.awaitMore(1);
        return writer;
    }

    @Step(1)
    void aRestoreWinsAgainstTheCleaner() {
        shop.run("drop table big");
        var cleaner = inBackground(() -> shop.run("vacuum"));
        restore("").start().succeeds();
        cleaner.join();
        assertSoundWith(ROWS);
    }

    @Step(2)
    void aKilledRestoreKeepsClientsOutAndCanBeRepeatedAndUndone() {
        shop.run("delete from big where id <= 1000");
        Load writer = startWriter(1_000_000);
        RunningCommand slow = restore("--rate 10").spawn();
        writer.awaitFailure();
        String before = slow.await(" --at (\\S+)");
        letPass(2000);
        slow.kill();
        assertThatThrownBy(() -> shop.run("table big")).hasMessageContaining("being restored");
        restore("").start().succeeds();
        assertSoundWith(ROWS);
        n1.succeeds("table restore sql.shop --yes --at", before);
        assertSoundWith(ROWS - 1000 + writer.completed());
    }

    @Step(3)
    void indexesAreRebuiltUnderAWriter() {
        shop.run(
                "create role ann login",
                "set capstan.grant_by_name = on",
                "grant select on big to ann");
        Load writer = startWriter(2_000_000);
        shop.run("reindex database");
        writer.stop();
        capstan.succeeds("sql check");
    }

    @Step(4)
    void aCopyIsSwappedInAndAGrantStaysWithTheName() {
        n1.succeeds("backup restore --rename sql.shop=sql.copy", file("backups"));
        SqlLogin postgres = shop.in("postgres");
        postgres.as("ann").fails("alter database shop rename to mine");
        postgres.run(
                "alter database shop rename to shop_old", "alter database copy rename to shop");
        crashAndRestart(n1);
        awaitLeaders();
        assertSoundWith(ROWS);
        capstan.as("ann").succeeds("sql check --database shop");
        capstan.as("ann").fails("sql check --database shop_old");
    }
}
