package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.JobRun;
import io.capstan.client.net.job.StandingWork;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.random.Randomness;
import io.capstan.node.control.job.Jobs;
import io.capstan.serving.job.StoredJobs;
import io.capstan.sql.store.WaitLimit;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.sink.SimulatedJobs;
import io.capstan.sqlsim.sink.SimulatedTarget;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkProgress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A sink of the SQL table `t`.
@SuppressWarnings("NullAway.Init") // every test begins with deliver
class SinkTest extends SimulatedSqlCases {
    private static final String TABLE = "create table t (id int primary key, v int)";

    private final List<Object> violations = new ArrayList<>();
    private SimulatedTarget target =
            new SimulatedTarget(true, new Randomness(1), violations::add, _ -> {});
    private SqlConnection sql;
    private SimulatedJobs jobs;
    private int seen;
    private String address = "";

    private void deliver(String... setup) {
        sql = connect(1);
        run(sql, setup);
        jobs = new SimulatedJobs(world.node(1), sql.process(), List.of(target), violations::add);
        call(JobCall.Action.CREATE, 0);
        news(3);
    }

    private void call(JobCall.Action action, long generation) {
        var sink =
                new SinkDefinition(
                        address,
                        "capstan",
                        new TreeMap<>(Map.of("t", generation)),
                        "s",
                        true,
                        Duration.ofSeconds(2),
                        Duration.ofMinutes(1),
                        false);
        act(_ -> jobs.call(action, "sink", "s", SinkDefinition.CODEC.encode(sink)));
        pass(1);
    }

    private void act(Consumer<CapstanClient> work) {
        on(
                sql.process(),
                () -> {
                    work.accept(sql.process().client());
                    return true;
                });
    }

    private StandingJob job() {
        return on(sql.process(), () -> new StoredJobs(sql.process().client()).all().getFirst());
    }

    private List<String> news(int seconds) {
        pass(seconds);
        List<String> log = target.topicOf(job()).log();
        List<String> news = log.subList(seen, log.size());
        seen = log.size();
        assertThat(violations).isEmpty();
        return news;
    }

    private void pauseWithShortHistory() {
        deliver(TABLE, "insert into t values (1, 0)");
        act(client -> client.alterTable("sql.capstan", Map.of("version_age", "5s")));
        call(JobCall.Action.PAUSE, 0);
        run(sql, "update t set v = 1", "update t set v = 2");
    }

    @Test
    void aPausedSinkHoldsItsChangesUpToItsLagAndThenStopsUntilItIsResynced() {
        pauseWithShortHistory();
        assertThat(news(20)).isEmpty();
        call(JobCall.Action.RESUME, 0);
        assertThat(news(3)).containsExactly("u{id:1}{id:1,v:1}", "u{id:1}{id:1,v:2}");
        call(JobCall.Action.PAUSE, 0);
        run(sql, "update t set v = 3", "update t set v = 4");
        pass(70);
        call(JobCall.Action.RESUME, 0);
        assertThat(news(3)).isEmpty();
        assertThat(job().problem()).contains("CAP-2101", "capstan sink resync s");
        call(JobCall.Action.ALTER, 1);
        assertThat(news(3)).containsExactly("t", "r{id:1}{id:1,v:4}");
    }

    @Test
    void aHoldEndsWhenItsTablesHaveGrownTooMuch() {
        pauseWithShortHistory();
        act(client -> new ClusterJobs(client).set(Map.of("jobs.max_held", "1KiB")));
        pass(32);
        run(sql, "insert into t select i, i from generate_series(2, 200) i");
        pass(18);
        assertThat(job().detail()).contains("jobs.max_held");
        call(JobCall.Action.RESUME, 0);
        assertThat(news(3)).isEmpty();
    }

    @Test
    void anIndexIsFilledAnewWhenRowsChangeWithoutAWrite() {
        address = "opensearch+http://simulated";
        deliver(
                "create type e as enum ('a')",
                "create table t (id int primary key, v e)",
                "insert into t values (1, 'a')");
        assertThat(target.topicOf(job()).log()).containsExactly("t", "r{id:1}{id:1,v:a}");
        run(
                sql,
                "alter table t add w varchar(3)",
                "alter table t alter w type text",
                "alter type e add value 'c'",
                "create index on t (v)");
        assertThat(news(3)).isEmpty();
        run(
                sql,
                "alter table t drop w",
                "alter type e rename value 'a' to 'b'",
                "alter table t rename v to u",
                "alter table t add x int default 5");
        assertThat(news(8))
                .containsExactly(
                        "t",
                        "r{id:1}{id:1,v:a}",
                        "t",
                        "r{id:1}{id:1,v:b}",
                        "t",
                        "r{id:1}{id:1,u:b}",
                        "t",
                        "r{id:1}{id:1,u:b,x:5}");
    }

    @Test
    void anIndexGetsTheValuesOfAColumnThatAnInheritingTableHadFirst() {
        address = "opensearch+http://simulated";
        deliver(TABLE, "create table c (w int) inherits (t)", "insert into c values (1, 2, 3)");
        run(sql, "alter table t add w int");
        assertThat(news(4)).last().asString().endsWith("{id:1,v:2,w:3}");
    }

    @Test
    void anIndexLosesTheValuesOfAFieldThatIsDroppedAndAddedAgain() {
        address = "opensearch+http://simulated";
        deliver(
                "create type p as (a int, b int)",
                "create table t (id int primary key, v p)",
                "insert into t values (1, (2, 3))");
        run(
                sql,
                "begin",
                "alter type p drop attribute b",
                "alter type p add attribute b int",
                "commit");
        assertThat(news(4)).containsExactly("t", "r{id:1}{id:1,v:{a:2,b:null}}");
    }

    @Test
    void aSinkThatIsBehindFollowsTheTruncationsOfAnAvailableTable() {
        deliver(TABLE + " with (replication = multi_primary, shards = 1)");
        call(JobCall.Action.PAUSE, 0);
        run(
                sql,
                "insert into t values (1, 0)",
                "truncate t",
                "truncate t",
                "insert into t values (2, 0)");
        call(JobCall.Action.RESUME, 0);
        assertThat(news(12)).startsWith("t").last().asString().endsWith("{id:2,v:0}");
        assertThat(job().problem()).isEmpty();
    }

    @Test
    void aCursorThatHasGoneBackIsSavedBeforeAnyRowIsSent() {
        deliver(
                TABLE + " with (replication = multi_primary, shards = 1)",
                "insert into t values (1, 0)");
        call(JobCall.Action.PAUSE, 0);
        pass(5);
        String ahead = MergedFeedTest.aheadOfAllReplicas(savedPosition().text());
        replaceCursor(ahead);
        run(sql, "insert into t values (2, 0)");
        target.setDown(true);

        call(JobCall.Action.RESUME, 0);
        pass(5);

        assertThat(savedPosition().text()).isNotEqualTo(ahead);
        target.setDown(false);
        assertThat(news(30)).contains("u{id:2}{id:2,v:0}");
    }

    private SinkProgress.Position savedPosition() {
        return SinkProgress.of(job()).tables().getFirst();
    }

    private void replaceCursor(String cursor) {
        SinkProgress.Position old = savedPosition();
        var moved =
                new SinkProgress.Position(
                        old.table(), old.generation(), old.stage(), old.oid(), old.time(), cursor);
        StandingJob job = job();
        var checkpoint =
                new StandingJob.Checkpoint(
                        SinkProgress.CODEC.encode(
                                new SinkProgress("capstan", "", 0, List.of(moved))),
                        job.checkpoint().reached(),
                        job.checkpoint().hold());
        act(client ->
                assertThat(new StoredJobs(client).replace(job, job.with(checkpoint, job.note())))
                        .isTrue());
    }

    @Test
    void whatReplacesTheRowsOrTheKeyIsATruncationAndAScan() {
        deliver(TABLE);
        target.setDown(true);
        run(
                sql,
                "insert into t values (1, 1)",
                "truncate t",
                "insert into t values (2, 2)",
                "alter table t add w int",
                "update t set w = 5",
                "alter table t drop w",
                "alter table t alter v type text using v || 'x'",
                "alter table t rename id to k",
                "begin",
                "drop table t",
                TABLE,
                "insert into t values (3, 3)",
                "commit");
        target.setDown(false);
        assertThat(news(10))
                .containsExactly(
                        "c{id:1}{id:1,v:1}",
                        "t",
                        "c{id:2}{id:2,v:2}",
                        "u{id:2}{id:2,v:2,w:5}",
                        "t",
                        "r{id:2}{id:2,v:2x}",
                        "t",
                        "r{k:2}{k:2,v:2x}",
                        "t",
                        "r{id:3}{id:3,v:3}");
    }

    @Test
    @Tag("slow")
    void theLimitOfHeldBytesAlsoHoldsWhileTheTargetIsDownAndStaysPassed() {
        deliver(TABLE, "insert into t select i, 0 from generate_series(1, 20) i");
        act(client -> client.alterTable("sql.capstan", Map.of("version_age", "5s")));
        act(client -> new ClusterJobs(client).set(Map.of("jobs.max_held", "1KiB")));
        target.setDown(true);
        pass(4);
        run(sql, "create table other (id int)");
        pass(36);
        for (int i = 0; i < 10; i++) run(sql, "update t set v = v + 1");
        pass(40);
        assertThat(world.node(1).host().knowledge().catalog().versionHolds()).isEmpty();
        assertThat(job().detail()).contains("jobs.max_held");
    }

    @Test
    void aTableThatTakesTheNameReplacesTheRenamedOne() {
        deliver(TABLE);
        run(
                sql,
                "alter table t rename to old",
                "insert into old values (1, 1)",
                TABLE,
                "insert into old values (2, 2)",
                "insert into t values (3, 3)");
        assertThat(news(4)).containsExactly("c{id:1}{id:1,v:1}", "t", "c{id:3}{id:3,v:3}");
    }

    @Test
    void aResyncByAFormerNameIsRefusedAndTheTableGoesOn() {
        deliver(TABLE);
        run(sql, "alter table t rename to u");
        assertThatThrownBy(() -> call(JobCall.Action.ALTER, 1))
                .hasMessageContaining("no table public.t");
        run(sql, "insert into u values (1, 1)");
        assertThat(news(2)).containsExactly("c{id:1}{id:1,v:1}");
    }

    @Test
    void aRenamedLabelInTheKeyIsATruncationButANewOneIsNot() {
        deliver("create type e as enum ('a')", "create table t (id e primary key)");
        run(
                sql,
                "alter type e add value 'b'",
                "insert into t values ('b')",
                "alter type e rename value 'b' to 'c'");
        assertThat(news(4)).containsExactly("c{id:b}{id:b}", "t", "r{id:c}{id:c}");
    }

    @Test
    void theReasonForAStopHasTheWholeName() {
        deliver(TABLE);
        run(sql, "alter table t rename to \"a; b\"", "truncate \"a; b\"", "drop table \"a; b\"");
        pass(4);
        assertThat(job().problem()).contains("\"a; b\" was dropped)");
    }

    @Test
    void aRestartedNodeWaitsForItsOwnLastRequestToAWebhook() {
        target = new SimulatedTarget(false, new Randomness(1), violations::add, _ -> {});
        deliver(TABLE);
        act(_ -> jobs.displaceRunners());
        run(sql, "insert into t values (1, 1)");
        assertThat(news(4)).isEmpty();
        assertThat(news(9)).hasSize(1);
    }

    @Test
    void aPageOfRowsWithGigabytesOfJsonIsWrittenBatchByBatch() {
        target.setDown(true);
        deliver(
                TABLE,
                "insert into t select generate_series(1, 2000)",
                "alter table t add w text default repeat(chr(1), 400000)");
        assertThat(job().problem()).isEqualTo("the target is down");
    }

    @Test
    void aBatchThatIsTooLargeComesInSmallerOnesInItsOrder() {
        deliver(TABLE, "insert into t values (1, 0)");
        target.setMaxMessages(2);
        for (int i = 0; i < 9; i++) run(sql, "update t set v = v + 1");
        assertThat(news(2)).hasSize(9).isSorted();
    }

    @Test
    void aSlowTargetGetsBatchesThatItCanTakeInTime() {
        deliver(TABLE, "insert into t values (1, 0)");
        target.setMaxMessagesInTime(2);
        for (int i = 0; i < 9; i++) run(sql, "update t set v = v + 1");
        assertThat(news(2)).hasSize(9).isSorted();
    }

    @Test
    void partitionsComeAndGo() {
        deliver(
                TABLE + " partition by list (id)",
                "create table a partition of t for values in (1)",
                "create table b (v int, id int primary key)",
                "insert into a values (1, 1)",
                "insert into b values (0, 2)");
        run(sql, "alter table t attach partition b for values in (2)");
        assertThat(news(3)).containsExactly("r{id:2}{id:2,v:0}");
        run(sql, "drop table a");
        assertThat(news(4)).containsExactly("t", "r{id:2}{id:2,v:0}");
    }

    @Test
    void theKeyspaceOfADroppedTableStaysUntilTheSinkHasItsLastChanges() {
        deliver(TABLE + " with (partitioning = 'hash', shards = 1)");
        call(JobCall.Action.PAUSE, 0);
        run(sql, "insert into t values (1, 1)", "drop table t");
        assertThat(tablesAfterCleanup()).anyMatch(name -> name.contains(".table_"));
        call(JobCall.Action.RESUME, 0);
        assertThat(news(4)).containsExactly("c{id:1}{id:1,v:1}");
        assertThat(job().problem()).contains("public.t was dropped");
        assertThat(tablesAfterCleanup()).noneMatch(name -> name.contains(".table_"));
    }

    private List<String> tablesAfterCleanup() {
        act(_ ->
                sql.process()
                        .removeUnusedStorage(
                                new WaitLimit() {
                                    @Override
                                    public void check() {}

                                    @Override
                                    public long lockTimeoutMillis() {
                                        return 0;
                                    }
                                }));
        return on(
                sql.process(),
                () -> sql.process().client().tables().stream().map(TableEntry::name).toList());
    }

    @Test
    void anEqualKeyWithAnotherTextIsADeletionAndAnInsertion() {
        deliver("create table t (id numeric primary key)", "insert into t values (1.0)");
        run(sql, "update t set id = 1.00");
        assertThat(news(2)).containsExactly("d{id:1.0}null", "c{id:1.00}{id:1.00}");
    }

    @Test
    void aRunnerThatDoesNotKnowOfItsSuccessorCannotSave() {
        deliver(TABLE);
        List<JobRun> runs = new ArrayList<>();
        call(JobCall.Action.DROP, 0);
        pass(2);
        assertThat(Jobs.unfinished(world.node(1).host().knowledge().catalog())).isEmpty();
        StandingWork idle =
                new StandingWork() {
                    @Override
                    public String kind() {
                        return "backup";
                    }

                    @Override
                    public StandingJob.Checkpoint prepare(StandingJob job, Bytes secret) {
                        return job.checkpoint();
                    }

                    @Override
                    public void run(JobRun run) {
                        runs.add(run);
                        run.sleep(Duration.ofHours(1));
                    }
                };
        var others =
                new SimulatedJobs(
                        world.node(1), sql.process(), List.of((_, _) -> idle), violations::add);
        act(_ -> others.call(JobCall.Action.CREATE, "backup", "b", Bytes.EMPTY));
        pass(3);
        JobRun former = runs.getFirst();
        assertThatThrownBy(() ->
                        act(client -> {
                            new StoredJobs(client).replace(former.job(), former.job().inNextRun(0));
                            former.save(StandingJob.Checkpoint.NONE, JobNote.of("late"));
                        }))
                .isInstanceOf(JobRun.Stopped.class);
    }

    @Test
    void aSinkFollowsItsTableToMergedRowsAndBackAndHoldsTheirDeletions() {
        deliver(TABLE, "insert into t values (1, 0), (2, 0)");
        pass(60);
        run(sql, "alter table t set (replication = multi_primary, shards = 1, version_age = '5s')");
        assertThat(news(8))
                .containsExactlyInAnyOrder("t", "r{id:1}{id:1,v:0}", "r{id:2}{id:2,v:0}");
        call(JobCall.Action.PAUSE, 0);
        run(sql, "delete from t where id = 1", "update t set v = 1", "update t set v = 2");
        assertThat(news(45)).isEmpty();
        call(JobCall.Action.RESUME, 0);
        assertThat(news(5)).containsExactlyInAnyOrder("d{id:1}null", "u{id:2}{id:2,v:2}");
        run(sql, "alter table t set (replication = raft)", "update t set v = 3");
        assertThat(news(8)).containsExactly("t", "r{id:2}{id:2,v:2}", "u{id:2}{id:2,v:3}");
    }
}
