package io.capstan.cql.session;

import io.capstan.core.Bytes;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.ddl.SchemaChange.Target;
import io.capstan.cql.ddl.SchemaChange.Verb;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.protocol.Answers;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.system.Peer;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Tells the clients that registered for it how the schema and the nodes have changed.
final class Events {
    /// The protocol's names of the kinds of events.
    enum Kind {
        TOPOLOGY_CHANGE,
        STATUS_CHANGE,
        SCHEMA_CHANGE
    }

    private final Map<CqlSession, EnumSet<Kind>> listeners = new LinkedHashMap<>();
    private Schema schema;
    private Map<Peer.Address, Boolean> alive = new LinkedHashMap<>();

    Events(Schema schema) {
        this.schema = schema;
    }

    void register(CqlSession session, List<String> kinds) {
        for (String name : kinds) {
            Kind kind =
                    Stream.of(Kind.values())
                            .filter(each -> each.name().equalsIgnoreCase(name))
                            .findFirst()
                            .orElseThrow(() ->
                                    CqlException.protocol("Invalid value '{}' for Type", name));
            listeners.computeIfAbsent(session, _ -> EnumSet.noneOf(Kind.class)).add(kind);
        }
    }

    void remove(CqlSession session) {
        listeners.remove(session);
    }

    void nodesAre(List<Peer> peers) {
        deliver(() -> compareNodes(peers));
    }

    /// If a delivery dies halfway, all its clients are disconnected, and read the schema anew.
    private void deliver(Runnable delivery) {
        boolean isDelivered = false;
        try {
            delivery.run();
            isDelivered = true;
        } finally {
            if (!isDelivered) listeners.keySet().forEach(CqlSession::disconnect);
        }
    }

    private void compareNodes(List<Peer> peers) {
        Map<Peer.Address, Boolean> before = alive;
        alive = new LinkedHashMap<>();
        for (Peer peer : peers) alive.put(peer.client(), peer.node().isAlive());
        alive.forEach((address, isAlive) -> {
            if (!before.containsKey(address)) send(Kind.TOPOLOGY_CHANGE, "NEW_NODE", address);
            if (!isAlive.equals(before.get(address)))
                send(Kind.STATUS_CHANGE, isAlive ? "UP" : "DOWN", address);
        });
        for (Peer.Address address : before.keySet())
            if (!alive.containsKey(address)) send(Kind.TOPOLOGY_CHANGE, "REMOVED_NODE", address);
    }

    void schemaIs(Schema next) {
        deliver(() -> compareSchema(next));
    }

    private void compareSchema(Schema next) {
        Schema before = schema;
        schema = next;
        if (listeners.isEmpty() || before.equals(next)) return;
        compare(
                before.keyspaces(),
                next.keyspaces(),
                each -> List.of(each.replication(), each.durableWrites()),
                (verb, name) -> send(verb, Target.KEYSPACE, name, ""));
        next.keyspaces()
                .forEach((name, keyspace) -> {
                    Keyspace old =
                            before.keyspaces()
                                    .getOrDefault(
                                            name,
                                            new Keyspace(
                                                    name,
                                                    keyspace.replication(),
                                                    true,
                                                    new TreeMap<>(),
                                                    new TreeMap<>()));
                    if (old.equals(keyspace)) return;
                    compare(
                            old.types(),
                            keyspace.types(),
                            type -> type,
                            (verb, type) -> send(verb, Target.TYPE, name, type));
                    compare(
                            old.tables(),
                            keyspace.tables(),
                            Events::visibleParts,
                            (verb, table) -> send(verb, Target.TABLE, name, table));
                });
    }

    private static Object visibleParts(Table table) {
        return List.of(
                table.id(),
                table.columns(),
                table.options(),
                table.indexes().stream().map(Index::name).toList());
    }

    private static <T> void compare(
            Map<String, T> before,
            Map<String, T> after,
            Function<T, Object> visible,
            BiConsumer<Verb, String> changed) {
        for (String name : before.keySet())
            if (!after.containsKey(name)) changed.accept(Verb.DROPPED, name);
        after.forEach((name, value) -> {
            T old = before.get(name);
            if (old == null || !visible.apply(old).equals(visible.apply(value)))
                changed.accept(old == null ? Verb.CREATED : Verb.UPDATED, name);
        });
    }

    private void send(Verb verb, Target target, String keyspace, String name) {
        send(
                Kind.SCHEMA_CHANGE,
                Answers.schemaEvent(new SchemaChange(verb, target, keyspace, name, null)));
    }

    private void send(Kind kind, String change, Peer.Address address) {
        send(kind, Answers.nodeEvent(kind.name(), change, address.ip(), address.port()));
    }

    private void send(Kind kind, Bytes frame) {
        listeners.forEach((session, kinds) -> {
            if (kinds.contains(kind)) session.sendEvent(frame);
        });
    }
}
