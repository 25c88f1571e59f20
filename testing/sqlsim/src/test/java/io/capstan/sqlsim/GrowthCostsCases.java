package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ShardId;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The requests that common operations cause at all replicas together. Each has one bound, however
/// many shards and nodes there are.
@Tag("slow")
abstract class GrowthCostsCases extends SimulatedSqlCases {
    /// Tenant 0 has all its rows in one shard. `#` differs between the runs. The last three bounds
    /// include a question to each of 17 shards, which a cluster of more nodes prefers.
    private static final String BOUNDS =
            """
            1: select amount from sale where tenant = 0 and id = #
            1: select amount from sale where tenant = 0 and id between # and # + 20
            2: update sale set amount = 2 where tenant = 0 and id = #
            1: insert into sale values (0, 1000 + #, 1)
            2: delete from sale where tenant = 0 and id = 300 + #
            5: begin; update sale set amount = 3 where tenant = 0 and id = #; \
            update sale set amount = 4 where tenant = 0 and id = 100 + #; commit
            2: insert into visit (note) values ('x')
            5: insert into journal (note) values ('x')
            1: select id from event where id = #
            2: update event set body = 'y' where id = 1
            58: select sum(amount) from sale where tenant = 0
            20: begin isolation level repeatable read; \
            update sale set amount = 5 where tenant = 0 and id = #; commit
            28: create table later_# (id int primary key)
            """;

    private static final int RUNS = 11;

    private int requests;

    @Override
    void startWorld() {
        super.startWorld();
        for (int place = 4; place <= places(); place++) world.startNode(place, "n" + place);
        pass(20);
    }

    @Override
    void asked(ShardId shard) {
        if (!shard.equals(ShardId.SYSTEM)) requests++;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1_000})
    void noOperationPassesItsBound(int shards) {
        SqlConnection session = connect(1);
        run(
                session,
                "create table journal (id bigserial primary key, note text)",
                "create table visit (id bigserial, note text, primary key (id) with (buckets = 4))",
                "alter sequence visit_id_seq per node cache 1000",
                "create table sale (tenant int, id int, amount int, primary key (tenant, id))",
                "create table event (id int primary key, body text) with (partitioning = 'hash', shards = 12)",
                "insert into sale select 0, i, 1 from generate_series(1, 400) i",
                "insert into event select i, 'x' from generate_series(1, 20) i");
        // A thousand splits would take minutes here, so most of the shards are those of another
        // table.
        if (shards > 1)
            run(
                    session,
                    "alter table sale split at select generate_series(1, 20)",
                    "create table bulk (id int primary key) with (shards = " + shards + ")");
        pass(10);
        List<String> beyond = new ArrayList<>();
        for (String line : BOUNDS.lines().toList()) {
            String[] parts = line.split(": ", 2);
            int cost = cost(session, parts[1]);

            if (cost > Integer.parseInt(parts[0])) beyond.add(cost + " instead of " + line);
        }
        assertThat(beyond).isEmpty();
    }

    /// The lowest of several runs, each with the work that follows its answer. The first ones make
    /// the node take its lease and write copies of version rows, and others meet a renewal.
    private int cost(SqlConnection session, String script) {
        List<Integer> costs = new ArrayList<>();
        for (int number = 1; number <= RUNS; number++) {
            requests = 0;
            run(session, script.replace("#", Integer.toString(number)).split("; ", -1));
            world.runFor(SECOND_NANOS / 4);
            costs.add(requests);
        }
        return Collections.min(costs);
    }
}
