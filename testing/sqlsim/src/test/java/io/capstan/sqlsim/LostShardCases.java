package io.capstan.sqlsim;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/// A cluster with so many nodes that two can fail, and take only some shards of hashed tables
/// along.
abstract class LostShardCases extends SimulatedSqlCases {
    /// A row, the nodes of its shard, and whether that has the original of the table's version.
    record Sample(String table, long id, List<NodeId> nodes, boolean hasVersion) {
        String write() {
            return "insert into %s values (%d, 1) on conflict (id) do update set n = 1"
                    .formatted(table, id);
        }
    }

    LostShardCases(long seed) {
        super(seed);
    }

    @Override
    void startWorld() {
        super.startWorld();
        for (int place = 4; place <= places(); place++) world.startNode(place, "n" + place);
        pass(20);
    }

    /// A key in each shard of each table.
    List<Sample> findSamples(SqlConnection session, List<String> tables) {
        CapstanClient client = session.process().client();
        List<ShardDescriptor> shards = listShards(session);
        List<Sample> samples = new ArrayList<>();
        for (String table : tables) {
            long oid = run(session, "select '" + table + "'::regclass::oid").getFirst();
            Table keyspace = on(session.process(), () -> client.table("sql.capstan.table_" + oid));
            // A hashed table's rows get the id after its oid.
            Bytes storage = StorageKeys.prefix((int) oid + 1);
            Bytes version = StorageKeys.TABLE_VERSIONS.concat(StorageKeys.prefix((int) oid));
            for (ShardDescriptor shard : shards)
                if (shard.table().equals(keyspace.id()))
                    samples.add(
                            new Sample(
                                    table,
                                    idIn(shard, storage),
                                    nodesOf(shard),
                                    shard.range().contains(Partitioning.HASH.routingKey(version))));
        }
        return samples;
    }

    /// Each pair is the majority of a sample's shard, but not of the catalog's or the system group.
    List<List<NodeId>> pairsOfLostShards(SqlConnection session, List<Sample> samples) {
        TableId main =
                on(session.process(), () -> session.process().client().table("sql.capstan").id());
        List<List<NodeId>> central =
                listShards(session).stream()
                        .filter(shard ->
                                shard.table().equals(main) || shard.table().equals(TableId.SYSTEM))
                        .map(LostShardCases::nodesOf)
                        .filter(nodes -> nodes.size() < 5)
                        .toList();
        return samples.stream()
                .flatMap(sample ->
                        Stream.of(
                                sample.nodes().subList(0, 2),
                                sample.nodes().subList(1, 3),
                                List.of(sample.nodes().getFirst(), sample.nodes().getLast())))
                .filter(two -> central.stream().noneMatch(nodes -> nodes.containsAll(two)))
                .toList();
    }

    /// A session on another node, whose random numbers differ from those of the first.
    SqlConnection connectBeside(List<NodeId> failed, Randomness random) {
        return connectAgain(
                random.pick(
                                world.nodes().stream()
                                        .filter(node -> !failed.contains(node.id()))
                                        .toList())
                        .place(),
                1);
    }

    void switchOff(List<NodeId> nodes) {
        for (NodeId node : nodes) world.nodeOf(node).orElseThrow().switchOff();
    }

    private List<ShardDescriptor> listShards(SqlConnection session) {
        return on(
                session.process(), session.process().client().catalog(ReadOptions.DEFAULT)::shards);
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

    private static List<NodeId> nodesOf(ShardDescriptor shard) {
        return shard.configuration().voters().stream()
                .flatMap(voter -> shard.nodeOf(voter).stream())
                .toList();
    }
}
