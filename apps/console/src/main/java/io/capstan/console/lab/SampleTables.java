package io.capstan.console.lab;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.ErrorCode;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import io.capstan.recording.scenario.SampleOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The sample tables of `capstan demo` and the fault lab: one replicated by Raft, and one that any
/// single replica can answer. The lab adds one of any protocol on request.
public final class SampleTables {
    private static final Map<String, Map<String, String>> OPTIONS = new LinkedHashMap<>();

    static {
        OPTIONS.put("demo", Map.of("replication", "raft"));
        OPTIONS.put(
                "carts",
                Map.of(
                        "replication", "quorum",
                        "read_quorum", "one",
                        "write_quorum", "one",
                        "conflict", "lww",
                        "shards", "3"));
    }

    private final CapstanClient client;
    private final int replicas;

    /// `replicas`: the number of replicas of each table.
    public SampleTables(CapstanClient client, int replicas) {
        this.client = client;
        this.replicas = replicas;
    }

    static List<String> names() {
        return List.copyOf(OPTIONS.keySet());
    }

    /// The name of the table that [#add] creates.
    static String nameFor(ReplicationProtocol<?> protocol) {
        return "lab_" + protocol.name();
    }

    /// Creates the protocol's table, with as many replicas as it usually has.
    static void add(CapstanClient client, ReplicationProtocol<?> protocol) {
        Map<String, String> options = SampleOptions.of(protocol);
        options.put("shards", "1");
        create(client, nameFor(protocol), Protocols.REGISTRY.parse(options).orElseThrow());
    }

    /// Creates the missing tables, and returns all of them once every shard answers.
    public List<Table> createAndAwait() {
        OPTIONS.forEach((name, options) -> create(client, name, policy(options)));
        List<Table> tables = OPTIONS.keySet().stream().map(client::table).toList();
        for (Table table : tables) table.scan(Bytes.EMPTY, Bytes.utf8(" "), _ -> {});
        return tables;
    }

    private TablePolicy policy(Map<String, String> options) {
        TreeMap<String, String> all = new TreeMap<>(options);
        all.put("replicas", Integer.toString(replicas));
        return PolicyOptions.parse(all).orElseThrow();
    }

    private static void create(CapstanClient client, String name, TablePolicy policy) {
        try {
            client.createTable(name, policy);
        } catch (CapstanException e) {
            // The table exists from an earlier start, or a retry found the result of its own first
            // attempt.
            boolean there = e.isUnknown() || e.is(ErrorCode.TABLE_EXISTS);
            if (!there) throw e;
        }
    }
}
