package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// One database of 2,000 shards on 30 nodes, of which two fail at once. They are chosen so that
/// some shard loses its majority, but not the catalog's or the system group.
@Tag("deep")
@ParameterizedClass
@MethodSource("seeds")
class TwoOfThirtyNodesFailTest extends SimulatedSqlCases {
    private static final List<String> TABLES =
            IntStream.range(0, 40).mapToObj(number -> "t" + number).toList();
    private static final int SHARDS_PER_TABLE = 50;

    /// A row, and the nodes of its shard.
    private record Sample(String table, long id, List<NodeId> nodes) {
        String write() {
            return "insert into %s values (%d, 1) on conflict (id) do update set n = 1"
                    .formatted(table, id);
        }
    }

    private final Randomness random;

    TwoOfThirtyNodesFailTest(long seed) {
        super(seed);
        random = new Randomness(seed);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Long.getLong("capstan.seeds", 20));
    }

    @Override
    int places() {
        return 30;
    }

    @Override
    void startWorld() {
        super.startWorld();
        for (int place = 4; place <= places(); place++) world.startNode(place, "n" + place);
        pass(20);
    }

    @Test
    void everyShardWithAMajorityServesAndItsTableCanChange() {
        SqlConnection owner = connect(1);
        run(owner, "begin");
        for (String table : TABLES)
            run(
                    owner,
                    "create table %s (id int primary key, n int) with (shards = %d)"
                            .formatted(table, SHARDS_PER_TABLE));
        run(owner, "commit");
        List<Sample> samples = findSamples(owner);
        List<NodeId> failed = chooseTwo(owner, samples);
        List<Sample> serving =
                samples.stream().filter(sample -> !sample.nodes().containsAll(failed)).toList();
        Set<String> whole = new TreeSet<>(TABLES);
        samples.stream()
                .filter(sample -> sample.nodes().containsAll(failed))
                .map(Sample::table)
                .forEach(whole::remove);
        int survivor = random.pick(world.nodes().stream().filter(node -> !failed.contains(node.id())).toList()).place();
        SqlConnection app = connectAgain(survivor, 1);
        pass(20);

        for (NodeId node : failed) world.nodeOf(node).orElseThrow().switchOff();

        
        writeEach(app, serving);
        String changed = random.pick(List.copyOf(whole));
        run(
                app,
                "alter table " + changed + " add note text",
                "create index on " + changed + " (n)",
                "create table later (id int)");
        assertThat(run(app, "select sum(n) from " + changed))
                .containsExactly((long) SHARDS_PER_TABLE);
    }

    /// Each table has a session of its own, since the time of so many busy shards is dear.
    private void writeEach(SqlConnection first, List<Sample> samples) {
        SqlProcess process = first.process();
        List<Sample> left = new ArrayList<>(samples);
        for (String table : TABLES)
            process.startThread(
                    0,
                    () -> {
                        var session = new SqlConnection(process, "capstan", 0, false, _ -> {});
                        for (Sample sample : samples)
                            if (sample.table().equals(table)
                                    && session.execute(sample.write()).count() == 1)
                                left.remove(sample);
                    },
                    () -> {});
        var _ =
                on(
                        process,
                        () -> {
                            while (!left.isEmpty()) process.sleep(20);
                            return true;
                        });
    }

    /// A key in each shard of each table.
    private List<Sample> findSamples(SqlConnection session) {
        CapstanClient client = session.process().client();
        ClusterCatalog cluster = client.catalog(ReadOptions.DEFAULT);
        List<ShardDescriptor> shards = on(session.process(), cluster::shards);
        List<Sample> samples = new ArrayList<>();
        for (String table : TABLES) {

            long oid = run(session, "select '" + table + "'::regclass::oid").getFirst();
            Table keyspace = on(session.process(), () -> client.table("sql.capstan.table_" + oid));
            // A hashed table's rows get the id after its oid.
            Bytes storage = StorageKeys.prefix((int) oid + 1);
            for (ShardDescriptor shard : shards)
                if (shard.table().equals(keyspace.id()))
                    samples.add(new Sample(table, idIn(shard, storage), nodesOf(shard)));
        }
        return samples;
    }

    private static long idIn(ShardDescriptor shard, Bytes storage) {
        return LongStream.iterate(1, id -> id + 1)
                .filter(id ->
                        shard.range()
                                .contains(
                                        Partitioning.HASH.routingKey(
                                                storage.concat(
                                                        KeyEncoding.encode(SqlType.INT4, id)))))
                .findFirst()
                .orElseThrow();
    }

    private List<NodeId> chooseTwo(SqlConnection session, List<Sample> samples) {
        CapstanClient client = session.process().client();
        List<ShardDescriptor> central =
                on(
                        session.process(),
                        () -> {
                            TableId main = client.table("sql.capstan").id();
                            return client.catalog(ReadOptions.DEFAULT).shards().stream()
                                    .filter(shard ->
                                            shard.table().equals(main)
                                                    || shard.table().equals(TableId.SYSTEM))
                                    .toList();
                        });
        while (true) {
            List<NodeId> two = random.pick(samples).nodes().subList(0, 2);
            if (central.stream()
                    .noneMatch(
                            shard -> nodesOf(shard).size() < 5 && nodesOf(shard).containsAll(two)))
                return two;
        }
    }

    private static List<NodeId> nodesOf(ShardDescriptor shard) {
        return shard.configuration().voters().stream()
                .flatMap(voter -> shard.nodeOf(voter).stream())
                .toList();
    }
}
