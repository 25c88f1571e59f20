package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.ClusterJobs;
import io.capstan.core.catalog.Job;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// How often `COPY` and a later primary key write each row, and where.
@Tag("slow")
class LoadCostsTest extends SimulatedSqlCases {
    private static final int ROWS = 4_200;

    private SqlConnection session;
    private long loadedRows;

    @Override
    int places() {
        return 6;
    }

    @Override
    void answered(NodeOperation operation, Result result) {
        if (operation instanceof Command.EvaluatedWrite block)
            loadedRows += block.mutations().size();
    }

    @BeforeEach
    void createTables() {
        session = connect(1);
        run(
                session,
                "create table accounts (aid int not null, filler text)",
                "create table branches (bid int not null)");
    }

    /// The steps of `pgbench -i`.
    private void load(int rows) {
        run(
                session,
                "begin isolation level read committed",
                "set local capstan.staging_threshold = 100",
                "truncate accounts, branches",
                "insert into branches values (1)");
        List<String> lines =
                IntStream.rangeClosed(1, rows).mapToObj(n -> n + "\t" + "x".repeat(84)).toList();
        on(session.process(), () -> session.copy("copy accounts from stdin", lines.iterator()));
        run(session, "commit");
    }

    @Test
    void aCopyAndAPrimaryKeyInItsOrderWriteEachRowOnce() {
        load(ROWS);
        run(session, "alter table accounts add primary key (aid)");

        assertThat(loadedRows).isEqualTo(ROWS);
        assertThat(run(session, "select aid from accounts where aid = 77")).containsExactly(77L);
        assertThat(run(session, "check table accounts")).isEmpty();
    }

    @Test
    void aPrimaryKeyInAnotherOrderWritesThemAgain() {
        load(ROWS);
        run(session, "alter table accounts add primary key (filler, aid)");

        assertThat(loadedRows).isEqualTo(2 * ROWS);
    }

    @Test
    void aCopySplitsAndScattersItsShardsAheadOfTheRows() {
        for (int place = 4; place <= places(); place++) world.startNode(place, "n" + place);
        splitAt64KiB();
        pass(15);

        load(2_500);

        List<ShardDescriptor> later =
                shards().stream()
                        .filter(shard -> shard.range().from().length() > StorageKeys.PREFIX_BYTES)
                        .toList();
        assertThat(later).hasSize(6);
        assertThat(world.nodes())
                .extracting(
                        node -> later.stream().filter(its -> its.holdsRowsOn(node.id())).count())
                .allMatch(count -> count >= 2 && count <= 4);
        assertThat(loadedRows).isEqualTo(2_500);
        // The balancer would move shards that have rows.
        assertThat(moves()).isNotEmpty().noneMatch(Job::automatic);
        assertThat(run(session, "select count(*) from accounts")).containsExactly(2_500L);
    }

    @Test
    void itDoesNotWaitForThatIfEveryNodeHasTheRowsAnyway() {
        splitAt64KiB();
        long startNanos = world.now();

        load(2_500);

        assertThat(world.now() - startNanos).isLessThan(2 * SECOND_NANOS);
    }

    private void splitAt64KiB() {
        var settings =
                Map.of(
                        "splitting",
                        "on",
                        "split.size",
                        "64KiB",
                        "balancing",
                        "on",
                        "balance.delay",
                        "2s");
        on(
                session.process(),
                () -> {
                    new ClusterJobs(session.process().client()).set(new TreeMap<>(settings));
                    return true;
                });
        pass(2);
    }

    private List<ShardDescriptor> shards() {
        return on(session.process(), () -> session.process().client().shards());
    }

    private List<Job> moves() {
        return on(
                session.process(),
                () ->
                        ClusterJobs.all(session.process().client().catalog(ReadOptions.DEFAULT))
                                .stream()
                                .filter(job -> job.kind().equals("move"))
                                .toList());
    }
}
