package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.kernel.cell.Cell;
import io.capstan.kernel.cell.CellKeys;
import io.capstan.kernel.cell.Cells;
import io.capstan.sim.disk.SimDisk;
import io.capstan.sim.world.SimNode;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A full disk takes what frees space, and nothing else.
class FreeingSpaceTest extends SimulatedSqlCases {
    /// Leaves a twentieth of each disk free.
    private void fillDisks() {
        for (SimNode node : world.nodes()) {
            SimDisk disk = node.devices().disk();
            var _ = disk.write("filler", 0, Bytes.wrap(new byte[19 << 18]));
            var _ = disk.write("room", 0, Bytes.wrap(new byte[1 << 18]));
            disk.fill();
            disk.delete("room");
        }
        pass(2);
    }

    @Test
    @Tag("slow")
    void sqlDeletesTruncatesAndDrops() {
        SqlConnection sql = connect(1);
        run(
                sql,
                "create database other",
                "create table a (id serial primary key, v int)",
                "create index by_v on a (v)",
                "create table b (id int references a on delete cascade)",
                "create table c (id int) with (replication = 'paxos')",
                "create table p (id int) partition by list (id)",
                "create table p1 partition of p default",
                "insert into a (v) select generate_series(1, 20)",
                "insert into b select id from a",
                "insert into c values (1)",
                "insert into p values (1)",
                "analyze");
        fillDisks();
        for (String write :
                List.of(
                        "insert into c values (2)",
                        "insert into a (v) values (0)",
                        "update a set v = 0",
                        "create table d (id int)"))
            assertThatThrownBy(() -> run(sql, write))
                    .isInstanceOfSatisfying(
                            SqlException.class,
                            error -> assertThat(error.state()).isEqualTo(SqlState.DISK_FULL));
        for (String freeing :
                List.of(
                        "delete from a where id = 1",
                        "set capstan.staging_threshold = 3",
                        "delete from a where v < 12",
                        "reset all",
                        "drop index by_v",
                        "truncate a, b, c restart identity",
                        "drop table p1",
                        "drop table a, c cascade",
                        "drop database other",
                        "vacuum"))
            assertThatCode(() -> run(sql, freeing)).as(freeing).doesNotThrowAnyException();
        var client = sql.process().client();
        assertThat(on(sql.process(), client::tables))
                .map(table -> table.name())
                .containsExactlyInAnyOrder("system", "sql.capstan");
        assertThat(
                        on(
                                sql.process(),
                                () ->
                                        client.table("sql.capstan")
                                                .page(
                                                        StorageKeys.prefix(1),
                                                        Bytes.EMPTY,
                                                        10,
                                                        Bytes.EMPTY,
                                                        ReadOptions.DEFAULT)
                                                .rows()))
                .isEmpty();
    }

    @Test
    void deletionsThatTravelAsValuesPass() {
        var process = startProcess(1);
        var client = process.client();
        Bytes key = CellKeys.head(1, Bytes.utf8("k"));
        on(
                process,
                () -> {
                    client.createTable(
                            "cells",
                            Map.of(
                                    "replication",
                                    "quorum",
                                    "conflict",
                                    "cells",
                                    "partitioning",
                                    "prefix",
                                    "shards",
                                    "1"));
                    client.createTable(
                            "crdt",
                            Map.of("replication", "quorum", "conflict", "crdt", "shards", "1"));
                    client.table("crdt").crdts().update(key, CrdtUpdate.increment(1));
                    return true;
                });
        fillDisks();
        on(
                process,
                () -> {
                    assertThatThrownBy(() ->
                                    client.table("cells")
                                            .put(key, Cells.of(Cell.marker(1)).encode()))
                            .hasMessageContaining("CAP-1106");
                    client.table("cells").put(key, Cells.of(Cell.rowDeletion(2)).encode());
                    client.table("crdt").crdts().update(key, CrdtUpdate.delete());
                    return true;
                });
    }
}
