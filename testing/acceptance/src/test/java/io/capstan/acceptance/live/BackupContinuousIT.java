package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Folders;
import io.capstan.acceptance.process.RunningCommand;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;

/// Under load and an encrypted continuous backup, a table is dropped by mistake, and then all data
/// folders are lost. A new cluster gets the second before the drop, and the last moment.
final class BackupContinuousIT extends LiveFixture {
    private static final String TRANSFERS = "select count(*) from history";

    private final Bank bank = new Bank(scaled(10_000, 200_000));
    private Path target;
    private Path keys;
    private ClusterNode runner;
    private SqlLogin sql;
    private Instant moment = Instant.EPOCH;
    private Instant destruction = Instant.EPOCH;
    private long transfersBefore;
    private long transfersAfter;
    private String accountsRestoredAlone = "";

    @BeforeAll
    void scheduleTheBackup() {
        target = file("backups");
        keys = file("keys");
        offline.succeeds("secrets create-key", keys);
        cluster.setVariable("CAPSTAN_JOBS_FOLDERS", target.toString());
        found(3, "--key-file", keys.toString());
        bank.create(n1.sql());
        createTable("spread", "--shards 6");
        LocalTime anHourAgo =
                LocalTime.now(ZoneOffset.UTC).minusHours(1).truncatedTo(ChronoUnit.MINUTES);
        n1.succeeds("backup schedule create main --continuous --encrypt --time", anHourAgo, target);
        awaitLog();
        runner = named(state("runs_on"));
        sql = after(runner).sql();
    }

    private String state(String field) {
        return firstMatch(
                "\"" + field + "\":\"?([0-9][^\",}]*|n\\d)",
                capstan.output("backup schedule list --json"));
    }

    private void awaitLog() {
        Instant wanted = Instant.now();
        within(180, () -> assertThat(Instant.parse(state("restorable_until"))).isAfter(wanted));
    }

    private RunningCommand restore(Object... options) {
        return n1.with(options).command("backup restore --replicas 1", target).start();
    }

    @Step(1)
    void severalNodesWriteTheBackup() {
        assertThat(state("writers")).asInt().isGreaterThan(1);
    }

    @Step(2)
    void theLogGoesOnAfterAKeyRotationAndTheDeathOfItsNode() {
        sql.run("create database later");
        sql.in("later")
                .run(
                        "create table beats (id serial primary key, at timestamptz default clock_timestamp())");
        bank.startClients(4, sql, scaled(400, 0), Bank.CONFLICTS);
        offline.succeeds("secrets rotate-key", keys);
        awaitLog();
        kill(runner);
        awaitLog();
        start(runner);
        SqlSession beats = sql.in("later").open();
        repeat(100, _ -> beat(beats));
        awaitLog();
    }

    private static void beat(SqlSession session) {
        try {
            session.run("insert into beats default values");
        } catch (SqlSession.Failure failure) {
            if (!failure.hasState(Bank.CONFLICTS)) throw failure;
        }
    }

    @Step(3)
    void aDroppedTableIsRestoredAlone() {
        transfersBefore = sql.number(TRANSFERS);
        moment = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        transfersAfter = sql.number(TRANSFERS);
        letPass(1000);
        bank.awaitMore(1);
        sql.run("drop table accounts");
        awaitLog();
        n1.succeeds(
                "backup restore-table --table accounts --as old_accounts",
                target,
                "--key-file",
                keys,
                "--at",
                moment);
        accountsRestoredAlone = sql.run("select count(*), sum(balance) from old_accounts");
    }

    @Step(4)
    void statusAndMetricsShowHowFarTheLogReaches() {
        awaitLog();
        n1.prints("status").contains("restorable up to");
        assertThat(n1.admin("/metrics")).contains("\ncapstan_backup_age_seconds");
    }

    @Step(5)
    void aRestoreThatCannotSucceedChangesNothing() throws IOException {
        destruction = Instant.now();
        kill(n1, n2, n3);
        eraseCluster();
        found(1);
        String tables = n1.output("table list");
        offline.succeeds("secrets create-key", file("other-keys"));
        restore("--at", moment).fails().contains("is encrypted with the key");
        restore("--at", moment, "--key-file", file("other-keys"))
                .fails()
                .contains("which the key file lacks");
        restore("--at", "0s", "--key-file", keys).fails().contains("the log ends at");
        assertDamageIsNamed(files("log-.*/.*").skip(4).findFirst().orElseThrow());
        assertDamageIsNamed(
                files(".*\\.rows")
                        .max(Comparator.comparingLong(file -> file.toFile().length()))
                        .orElseThrow());
        assertThat(n1.output("table list")).isEqualTo(tables);
    }

    private Stream<Path> files(String pattern) {
        return Folders.walk(target).stream()
                .filter(file -> target.relativize(file).toString().matches(pattern));
    }

    private void assertDamageIsNamed(Path file) throws IOException {
        byte[] intact = Files.readAllBytes(file);
        String damaged = target.relativize(file) + " is damaged";
        Files.delete(file);
        restore("--at", moment, "--key-file", keys).fails().contains(damaged + ": it is missing");
        byte[] wrong = intact.clone();
        wrong[Math.min(150, wrong.length - 1)]++;
        Files.write(file, wrong);
        restore("--at", moment, "--key-file", keys).fails().contains(damaged);
        Files.write(file, intact);
    }

    @Step(6)
    void theNewClusterMayNotOverwriteTheBackups() {
        n1.fails("backup schedule create main", target);
    }

    @Step(7)
    void itGetsTheMomentBeforeTheDrop() {
        restore("--at", moment, "--key-file", keys).succeeds();
        bank.assertBalanced(n1.sql());
        assertThat(n1.sql().number(TRANSFERS)).isBetween(transfersBefore, transfersAfter);
        assertThat(n1.sql("select count(*), sum(balance) from accounts"))
                .containsExactly(accountsRestoredAlone);
    }

    @Step(8)
    void theLastMomentLacksAtMostTenSeconds() {
        n1.succeeds("backup restore --table sql.later --replace", target, "--key-file", keys);
        SqlLogin later = n1.sql().in("later");
        assertThat(
                        later.number(
                                "select round(extract(epoch from '"
                                        + destruction
                                        + "' - max(at)) * 1000) from beats"))
                .isLessThanOrEqualTo(10_000);
        later.run("insert into beats default values");
    }
}
