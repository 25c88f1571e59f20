package io.capstan.cql.system;

import io.capstan.core.Bytes;
import io.capstan.cql.ddl.TableCreation;
import io.capstan.cql.parser.CqlParser;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.type.Uuids;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// The definitions of the system tables, with Cassandra 5's columns.
public final class SystemKeyspaces {
    private static final String PEER =
            "data_center text, host_id uuid, rack text, release_version text, schema_version uuid, tokens set<text>, ";
    private static final String OPTIONS =
            "additional_write_policy text, allow_auto_snapshot boolean, bloom_filter_fp_chance double, caching frozen<map<text, text>>, cdc boolean, comment text,"
                    + " compaction frozen<map<text, text>>, compression frozen<map<text, text>>, crc_check_chance double, dclocal_read_repair_chance double, default_time_to_live int,"
                    + " extensions frozen<map<text, blob>>, gc_grace_seconds int, id uuid, incremental_backups boolean, max_index_interval int, memtable text, memtable_flush_period_in_ms int,"
                    + " min_index_interval int, read_repair text, read_repair_chance double, speculative_retry text, ";
    private static final String COLUMNS =
            "columns (keyspace_name text, table_name text, column_name text, clustering_order text, column_name_bytes blob, kind text, position int, type text,"
                    + " PRIMARY KEY (keyspace_name, table_name, column_name))";
    private static final String ESTIMATE =
            "keyspace_name text, table_name text, range_start text, range_end text, mean_partition_size bigint, partitions_count bigint, ";
    private static final List<String> TABLES =
            List.of(
                    "system.local (key text PRIMARY KEY, "
                            + PEER
                            + "bootstrapped text, broadcast_address inet, broadcast_port int, cluster_name text, cql_version text, gossip_generation int,"
                            + " listen_address inet, listen_port int, native_protocol_version text, partitioner text, rpc_address inet, rpc_port int, truncated_at map<uuid, blob>)",
                    "system.peers (peer inet PRIMARY KEY, "
                            + PEER
                            + "preferred_ip inet, rpc_address inet)",
                    "system.peers_v2 (peer inet, peer_port int, "
                            + PEER
                            + "native_address inet, native_port int, preferred_ip inet, preferred_port int, PRIMARY KEY (peer, peer_port))",
                    "system.\"IndexInfo\" (table_name text, index_name text, value blob, PRIMARY KEY (table_name, index_name))",
                    "system.built_views (keyspace_name text, view_name text, status_replicated boolean, PRIMARY KEY (keyspace_name, view_name))",
                    "system.size_estimates ("
                            + ESTIMATE
                            + "PRIMARY KEY (keyspace_name, table_name, range_start, range_end))",
                    "system.table_estimates ("
                            + ESTIMATE
                            + "range_type text, PRIMARY KEY (keyspace_name, table_name, range_type, range_start, range_end))",
                    "system_schema.keyspaces (keyspace_name text PRIMARY KEY, durable_writes boolean, replication frozen<map<text, text>>)",
                    "system_schema.tables (keyspace_name text, table_name text, "
                            + OPTIONS
                            + "flags frozen<set<text>>, PRIMARY KEY (keyspace_name, table_name))",
                    "system_schema." + COLUMNS,
                    "system_schema.dropped_columns (keyspace_name text, table_name text, column_name text, dropped_time timestamp, kind text, type text, PRIMARY KEY (keyspace_name, table_name, column_name))",
                    "system_schema.types (keyspace_name text, type_name text, field_names frozen<list<text>>, field_types frozen<list<text>>, PRIMARY KEY (keyspace_name, type_name))",
                    "system_schema.indexes (keyspace_name text, table_name text, index_name text, kind text, options frozen<map<text, text>>, PRIMARY KEY (keyspace_name, table_name, index_name))",
                    "system_schema.triggers (keyspace_name text, table_name text, trigger_name text, options frozen<map<text, text>>, PRIMARY KEY (keyspace_name, table_name, trigger_name))",
                    "system_schema.views (keyspace_name text, view_name text, "
                            + OPTIONS
                            + "base_table_id uuid, base_table_name text, include_all_columns boolean, where_clause text, PRIMARY KEY (keyspace_name, view_name))",
                    "system_schema.functions (keyspace_name text, function_name text, argument_types frozen<list<text>>, argument_names frozen<list<text>>, body text, called_on_null_input boolean,"
                            + " language text, return_type text, PRIMARY KEY (keyspace_name, function_name, argument_types))",
                    "system_schema.aggregates (keyspace_name text, aggregate_name text, argument_types frozen<list<text>>, final_func text, initcond text, return_type text, state_func text,"
                            + " state_type text, PRIMARY KEY (keyspace_name, aggregate_name, argument_types))",
                    "system_virtual_schema.keyspaces (keyspace_name text PRIMARY KEY)",
                    "system_virtual_schema.tables (keyspace_name text, table_name text, comment text, PRIMARY KEY (keyspace_name, table_name))",
                    "system_virtual_schema." + COLUMNS);

    private SystemKeyspaces() {}

    /// Also true for those of Cassandra that Capstan lacks, whose names stay free.
    public static boolean isReserved(String keyspace) {
        return List.of(
                        "system",
                        "system_schema",
                        "system_virtual_schema",
                        "system_views",
                        "system_auth",
                        "system_traces",
                        "system_distributed")
                .contains(keyspace);
    }

    public static SortedMap<String, Keyspace> define() {
        var keyspaces = new TreeMap<String, Keyspace>();
        var replication =
                new TreeMap<>(
                        Collections.singletonMap(
                                "class", "org.apache.cassandra.locator.LocalStrategy"));
        for (String text : TABLES) {
            var statement =
                    (Definition.CreateTable)
                            CqlParser.parse("CREATE TABLE " + text, null).statement();
            Keyspace keyspace =
                    keyspaces.computeIfAbsent(
                            statement.name().requireKeyspace(),
                            name ->
                                    new Keyspace(
                                            name,
                                            replication,
                                            true,
                                            new TreeMap<>(),
                                            new TreeMap<>()));
            Bytes id =
                    Uuids.of(
                            UUID.nameUUIDFromBytes(
                                    Bytes.utf8(keyspace.name() + statement.name().name())
                                            .toArray()));
            keyspaces.put(
                    keyspace.name(),
                    keyspace.withTable(TableCreation.define(statement, keyspace, id)));
        }
        return keyspaces;
    }
}
