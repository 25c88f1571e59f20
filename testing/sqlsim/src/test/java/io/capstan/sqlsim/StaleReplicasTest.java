package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.world.SimNode;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tables without isolation whose replica on node 1 is behind, away or lost.
class StaleReplicasTest extends AvailableCases {
    @Override
    int places() {
        return 4;
    }

    private void createTable(String name, String options) {
        run(there, "create table " + name + " (id int primary key, v int) with (" + options + ")");
    }

    @Test
    void aWriteNeverReliesOnTheRowsOfAStaleReplica() {
        createTable(
                "a",
                "shards = 1, replication = primary_backup, ack = semi_sync, consistency_floor = causal");
        createTable(
                "b",
                "shards = 1, replication = primary_backup, ack = async, consistency = eventual");
        createTable("c", "shards = 1, replication = quorum, conflict = lww, conditional = on");
        createTable(
                "d",
                "shards = 1, replication = quorum, conflict = lww, consistency = linearizable");
        List<String> tables = List.of("a", "b", "c", "d");
        for (String table : tables) run(here, "insert into " + table + " values (1)");
        pass(3);
        cut();
        pass(8);
        for (String table : tables) {
            run(there, "delete from " + table, "insert into " + table + " values (2)");
            for (String write :
                    List.of(
                            "delete from %s where id = 2",
                            "update %s set v = 1 where id > 1",
                            "with gone as (delete from %s where id = 2) select 1",
                            "insert into %s values (1) on conflict do nothing")) {
                long start = world.now();
                assertFails("57P03", write.formatted(table));
                assertThat(world.now() - start).as(write, table).isLessThan(2 * SECOND_NANOS);
            }
            run(here, "set capstan.consistency = eventual");
        }
        assertThat(run(here, "select id from b")).containsExactly(1L);
        heal();
        for (String table : tables)
            assertThat(run(here, "delete from " + table + " returning id")).containsExactly(2L);
    }

    @Test
    void aLevelThatNeedsAbsentNodesIsRefusedAtOnce() {
        create("v int", "");
        cut();
        pass(5);
        long start = world.now();
        assertFails("57P03", "select /*+ consistency(bounded(1s)) */ v from t");
        assertThat(world.now() - start).isLessThan(2 * SECOND_NANOS);
    }

    @Test
    @Tag("slow")
    void aNodeThatHasUsedManyShardsReadsItsWritesWithoutOneReplica() {
        List<String> tables = List.of("a", "b");
        for (String table : tables) createTable(table, "replication = quorum, shards = 36");
        cut();
        pass(5);
        run(there, "set capstan.consistency = read_your_writes");
        for (String table : tables)
            run(there, "insert into " + table + " select generate_series(1, 200)");
        for (String table : tables)
            assertThat(run(there, "select count(*) from " + table)).containsExactly(200L);
    }

    @Test
    @Tag("slow")
    void aClientThatHasUsedManyShardsReadsItsWritesWithoutOneReplica() {
        CapstanClient client = there.process().client();
        var options =
                Map.of(
                        "replication",
                        "quorum",
                        "conflict",
                        "lww",
                        "shards",
                        "36",
                        "consistency",
                        "read_your_writes");
        List<String> names = List.of("a", "b");
        for (String name : names)
            on(
                    there.process(),
                    () -> {
                        client.createTable(name, options);
                        return true;
                    });
        pass(3);
        cut();
        pass(5);
        on(
                there.process(),
                () -> {
                    List<Table> tables = names.stream().map(client::table).toList();
                    for (Table table : tables)
                        for (int i = 0; i < 200; i++) table.put(Bytes.ofLong(i), Bytes.EMPTY);
                    return assertThat(tables)
                            .allMatch(table -> table.get(Bytes.ofLong(1)).isPresent());
                });
    }

    @Test
    @Tag("slow")
    void aWriterIsToldOnceOfWhatALostDiskHeld() {
        String quorum =
                "shards = 1, replication = quorum, read_quorum = one, write_quorum = one, consistency = read_your_writes";
        createTable("first", quorum);
        createTable("later", quorum);
        createTable("t", "shards = 1, replication = multi_primary");
        List<String> tables = List.of("first", "later", "t");
        for (String table : tables)
            run(table.equals("later") ? here : there, "insert into " + table + " values (1, 0)");
        SimNode old = world.node(1);
        SimNode next = world.startNode(4, "n4", List.of(world.node(2)));
        pass(3);
        SqlConnection writer = connect(4);
        for (String table : tables) run(writer, "table " + table);
        for (int other = 2; other <= 3; other++) {
            world.network().cut(4, other, FaultKind.PARTITION);
            world.network().cut(other, 4, FaultKind.PARTITION);
        }
        cut();
        pass(6);
        for (String table : tables) run(writer, "update " + table + " set v = 1");
        here.process().end();
        old.expectRemoval();
        old.wipe();
        heal();
        assertFails(writer, "57P03", "table t");
        var _ =
                on(
                        there.process(),
                        () -> there.process().client().replaceNode(old.id(), next.id()));
        pass(15);
        for (String table : tables) {
            assertThatThrownBy(() -> run(writer, "table " + table), table)
                    .hasMessageContaining("CAP-1205");
            assertThat(rows(writer, "table " + table)).isEqualTo("1|0");
        }
    }
}
