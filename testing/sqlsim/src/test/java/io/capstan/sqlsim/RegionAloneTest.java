package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Directories;
import io.capstan.core.catalog.TableEntry;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The table `near` and tenant 7 of `tenants` lie in `r3`.
@Tag("slow")
class RegionAloneTest extends RegionCases {
    private static final List<String> REGIONAL = List.of("near", "tenants");
    private static final String COLUMNS = " (t int, id int, n int, primary key (t, id)) with ";

    @BeforeEach
    void createTables() {
        run(
                central,
                "create table near" + COLUMNS + "(placement = 'region=r3', replicas = 1)",
                "create table tenants"
                        + COLUMNS
                        + "(partitioning = 'directory', placement = 'region=r1', replicas = 1)",
                "create table carts"
                        + COLUMNS
                        + "(replication = 'multi_primary', conflict = 'lww', shards = 1)",
                "insert into near select 7, g, 0 from generate_series(1, 600) g",
                "insert into tenants table near",
                "insert into carts values (7, 1, 0)");
        CapstanClient client = central.process().client();
        on(
                central.process(),
                () -> {
                    for (TableEntry table : client.tables())
                        if (KeyspaceNames.isDirectory(table.name()))
                            new Directories(client)
                                    .move(
                                            table.id(),
                                            "7",
                                            Map.of("placement", "region=r3"),
                                            List.of());
                    return true;
                });
        pass(10);
    }

    private static List<String> workOn(String table) {
        return Stream.of(
                        "select n from # where t = 7 and id = 1",
                        "update # set n = n + 1 where t = 7 and id = 1",
                        "insert into # values (7, 0, 0)",
                        "insert into # values (7, 0, 0) on conflict (t, id) do update set n = 5",
                        "begin",
                        "select n from # where t = 7 and id = 0",
                        "delete from # where t = 7 and id = 0",
                        "commit",
                        "select count(*) from # where t = 7",
                        "select id from # where t = 7")
                .map(sql -> sql.replace("#", table))
                .toList();
    }

    private void assertWorksWithin(long millis, SqlConnection app) {
        run(app, "set capstan.pushdown = off"); // The simulator stalls such scans at random.
        List<String> slow = new ArrayList<>();
        for (String table : List.of("near", "tenants", "carts")) {
            for (String sql : workOn(table))
                if (millisOf(() -> run(app, sql)) >= millis) slow.add(table + ": " + sql);
            if (millisOf(
                            () ->
                                    assertThat(
                                                    failure(
                                                            app,
                                                            "insert into "
                                                                    + table
                                                                    + " values (7, 1, 0)"))
                                            .startsWith("23505"))
                    >= millis) slow.add(table + ": duplicate");
        }
        for (String table : REGIONAL)
            if (millisOf(
                            () ->
                                    run(
                                            app,
                                            "begin",
                                            "select n from "
                                                    + table
                                                    + " where t = 7 and id = 1 for update",
                                            "commit"))
                    >= millis) slow.add(table + ": lock");
        assertThat(slow).isEmpty();
    }

    @Test
    void noStatementMakesARemoteRoundTrip() {
        SqlConnection app = connect(3);
        delayAll(50);
        assertWorksWithin(5_000, app);
        pass(20);
        assertWorksWithin(100, app);
    }

    @Test
    void aNodeThatIsCutOffDoesNotDenyWhatWasCreatedMeanwhile() {
        run(central, "create type mood as enum ('calm')");
        SqlConnection app = connect(3);
        assertWorksWithin(5_000, app);
        cutOff(3);
        pass(5);
        run(
                central,
                "create type stage as enum ('new')",
                "alter type mood add value 'glad'",
                "create function one() returns int language sql return 1",
                "create schema later");
        assertThat(List.of("null::stage", "'glad'::mood", "one()", "later.f()"))
                .map(value -> failure(app, "select " + value))
                .allMatch(error -> error.matches("57P03 .*, as far as this node knows.*"));
        assertThat(failure(app, "select 'x'::int")).startsWith("22P02");
        assertThat(failure(app, "select current_setting('no.such')")).startsWith("42704");
    }

    @Test
    void aNodeThatHasNeverServedSqlWorksWhileCutOff() {
        SqlProcess process = startProcess(3);
        pass(5);
        cutOff(3);
        pass(5);
        SqlConnection first =
                on(process, () -> new SqlConnection(process, "capstan", 3, true, _ -> {}));
        assertWorksWithin(2_000, first);
        assertThat(
                        millisOf(() ->
                                assertThat(
                                                run(
                                                        connectBeside(first),
                                                        "select version()",
                                                        "show search_path",
                                                        "begin",
                                                        "select count(reltuples) from pg_class where relname = 'near'"))
                                        .containsExactly(1L)))
                .isLessThan(100);
        assertWorksWithin(100, connectBeside(first));
        assertThat(failure(first, "table missing"))
                .startsWith("57P03")
                .contains("does not exist, as far as");
    }

    @Test
    void aSchemaChangeWaitsForTheRegionButARevocationDoesNot() {
        run(
                central,
                "create role ann",
                "grant all on near, tenants, carts to ann",
                "insert into tenants values (1, 1, 1)");
        SqlConnection ann = connect(2);
        run(ann, "set role ann", "table carts", "select n from tenants where t = 1 and id = 1");
        SqlConnection app = connect(3);
        pass(6);
        cutOff(3);
        pass(5);
        run(
                central,
                "create table other (id int)",
                "revoke all on near, tenants, carts from ann",
                "set lock_timeout = '1s'");
        assertThat(failure(ann, "table carts")).startsWith("42501");
        for (String table : REGIONAL)
            assertThat(failure(central, "truncate " + table))
                    .startsWith("55P03")
                    .contains(table, "on n3");
        assertWorksWithin(2_000, app);
    }

    @Test
    void anAcknowledgedChangeOfAViewAppliesAtOnceInTheRegion() {
        SqlConnection app = connect(3);
        delayAll(20);
        for (long id = 1; id <= 5; id++) {
            run(
                    central,
                    "create or replace view one as select id from near where t = 7 and id = " + id);
            assertThat(run(app, "table one")).containsExactly(id);
        }
    }

    @Test
    void tableLocksWaitForTheRegionsWritersAndLetItsReadersPass() {
        SqlConnection app = connect(3);
        pass(5);
        for (String table : REGIONAL) {
            String update = "update " + table + " set n = n + 1 where t = 7 and id = 1";
            run(app, "set lock_timeout = '1s'", "begin", update);
            assertThat(failure(central, "begin", "lock " + table + " nowait")).startsWith("55P03");
            run(app, "commit");
            run(central, "rollback", "begin", "lock " + table + " in exclusive mode");
            assertThat(run(app, "select n from " + table + " where t = 7 and id = 1"))
                    .containsExactly(1L);
            assertThat(failure(app, "begin", update)).startsWith("55P03");
            run(app, "rollback");
            run(central, "commit");
        }
    }

    @Test
    void anUpdateThatHasWaitedForAnotherStaysInTheRegion() {
        String update = "update tenants set n = n + 1 where t = 7 and id = 1 returning n";
        SqlConnection app = connect(3);
        SqlConnection other = connectBeside(app);
        delayAll(50);
        pass(5);
        run(app, "begin", update);
        run(other, "begin");
        List<Long> result = new ArrayList<>();
        other.process()
                .startThread(0, () -> result.addAll(other.execute(update).numbers()), () -> {});
        pass(1);
        run(app, "commit");
        world.runFor(SECOND_NANOS / 20);
        assertThat(result).containsExactly(2L);
    }
}
