package io.capstan.cql.catalog;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.RestoreMark;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.KeyspaceCodec;
import io.capstan.cql.schema.Schema;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.store.OwnTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A node's copy of the schema. It waits for changes at the schema's shard, and tells the other
/// nodes which version it writes by.
///
/// Invariants
/// 1. The first copy comes from a linearizable read; after that, a node that is cut off keeps its
///    copy.
/// 2. A node announces a version only when no write that it planned by an older one is still
///    running.
/// 3. After a restore or recovery no index counts as built, until [IndexRenewal] has replaced them.
public final class SchemaFollower {
    private static final int WAIT_MILLIS = 5000;
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    final OwnTable table;
    private final GatewayNode node;
    private final SortedMap<String, Keyspace> builtIn;
    private final List<Runnable> listeners = new ArrayList<>();

    /// How many writes are running, by the version that planned them.
    private final TreeMap<Long, Integer> writes = new TreeMap<>();

    private SchemaRows.Snapshot snapshot =
            new SchemaRows.Snapshot(
                    Bytes.EMPTY, Bytes.EMPTY, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());
    private SortedMap<Bytes, Bytes> encoded = new TreeMap<>();
    private Schema schema;
    private boolean announcing;
    private boolean stopped;
    private boolean awaitsTable;
    private boolean distrustsIndexes;

    /// Counts the snapshots, so that an answer that another has overtaken is not taken for a newer
    /// one.
    private long generation;

    /// `builtIn` has the system keyspaces.
    public SchemaFollower(GatewayNode node, SortedMap<String, Keyspace> builtIn) {
        this.node = node;
        table = new OwnTable(node, SchemaRows.TABLE, 1);
        this.builtIn = builtIn;
        schema = new Schema(0, builtIn);
    }

    public void start() {
        node.view()
                .onChange(() -> {
                    if (awaitsTable) follow();
                    else if (isLoaded() && mayLackEntries(snapshot) != distrustsIndexes)
                        install(snapshot);
                });
        follow();
    }

    public void stop() {
        stopped = true;
    }

    public boolean isLoaded() {
        return !snapshot.summary().isEmpty();
    }

    public Schema schema() {
        return schema;
    }

    /// The listener runs whenever the schema or an announcement has changed.
    public void onChange(Runnable listener) {
        listeners.add(listener);
    }

    public long announcedBy(NodeId other) {
        Bytes version = snapshot.nodes().get(Bytes.ofLong(other.value()));
        return version == null ? 0 : version.longAt(0);
    }

    /// Returns what to give to [#endWrite].
    public long beginWrite() {
        writes.merge(schema.version(), 1, Integer::sum);
        return schema.version();
    }

    public void endWrite(long version) {
        writes.computeIfPresent(version, (_, count) -> count == 1 ? null : count - 1);
        if (version != schema.version()) announce();
    }

    List<Keyspace> storedKeyspaces() {
        return encoded.keySet().stream().map(name -> schema.require(name.utf8())).toList();
    }

    boolean distrustsIndexes() {
        return distrustsIndexes;
    }

    Bytes restoreMark() {
        return snapshot.mark(RestoreMark.KEY);
    }

    Bytes stamp() {
        return snapshot.stamp();
    }

    List<String> garbage() {
        return garbageRows().filter(name -> !name.startsWith(SchemaRows.UNCLAIMED)).toList();
    }

    List<String> unclaimed() {
        return garbageRows()
                .filter(name -> name.startsWith(SchemaRows.UNCLAIMED))
                .map(name -> name.substring(SchemaRows.UNCLAIMED.length()))
                .toList();
    }

    private Stream<String> garbageRows() {
        return snapshot.garbage().keySet().stream().map(Bytes::utf8);
    }

    /// The stored size of all keyspaces but this one.
    long bytesBeside(String keyspace) {
        return encoded.entrySet().stream()
                .filter(row -> !row.getKey().utf8().equals(keyspace))
                .mapToLong(row -> row.getValue().length())
                .sum();
    }

    /// Makes the copy at least as new as every change that was acknowledged before this call.
    Promise<Nothing> refresh() {
        return read(0);
    }

    /// The first statement on the schema creates its table, so that a new cluster has none in the
    /// way of a restore.
    private void follow() {
        awaitsTable = !table.exists();
        if (awaitsTable && !snapshot.equals(SchemaRows.empty())) install(SchemaRows.empty());
        if (!stopped && !awaitsTable)
            read(WAIT_MILLIS)
                    .whenDone(
                            _ -> follow(),
                            RequestFailure.class,
                            _ -> node.loop().schedule(RETRY_DELAY, this::follow));
    }

    private Promise<Nothing> read(int waitMillis) {
        long asked = generation;
        var query = new Query.Program(SchemaRows.call(snapshot.summary()), waitMillis);
        return table.submit(Consistency.LINEARIZABLE, query)
                .then(result -> {
                    if (!(result instanceof Result.ProgramOutput(Bytes output)))
                        throw new RequestFailure(new Outcome.Unknown("its answer was lost"));
                    if (output.isEmpty() || (isLoaded() && output.startsWith(snapshot.summary())))
                        announce();
                    else if (asked != generation) return read(0);
                    else install(SchemaRows.Snapshot.decode(output));
                    return Promise.done();
                });
    }

    private void install(SchemaRows.Snapshot next) {
        boolean distrusts = mayLackEntries(next);
        boolean isSameTrust = distrusts == distrustsIndexes;
        boolean hasKeyspaces =
                !next.stamp().equals(snapshot.stamp()) || !next.keyspaces().isEmpty();
        distrustsIndexes = distrusts;
        if (hasKeyspaces || !isSameTrust) {
            SortedMap<Bytes, Bytes> rows = hasKeyspaces ? next.keyspaces() : encoded;
            var keyspaces = new TreeMap<>(builtIn);
            rows.forEach((name, stored) ->
                    keyspaces.put(
                            name.utf8(),
                            isSameTrust && Objects.equals(stored, encoded.get(name))
                                    ? schema.require(name.utf8())
                                    : decode(stored)));
            encoded = rows;
            schema = new Schema(next.stamp().longAt(0), keyspaces);
        }
        snapshot = next;
        generation++;
        announce();
        listeners.forEach(Runnable::run);
    }

    private boolean mayLackEntries(SchemaRows.Snapshot rows) {
        if (!rows.mark(RestoreMark.KEY).isEmpty()) return true;
        Bytes recovery = node.view().lastRecovery();
        boolean needsRenewal = !recovery.isEmpty() || node.view().allows(Feature.HISTORY_EPOCHS);
        return needsRenewal
                && !rows.stamp().equals(SchemaRows.FIRST_STAMP)
                && !rows.mark(SchemaRows.RECOVERY)
                        .equals(SchemaRows.renewedAfter(recovery).value());
    }

    private Keyspace decode(Bytes stored) {
        Keyspace keyspace = KeyspaceCodec.decode(stored);
        return distrustsIndexes
                ? keyspace.withEachIndex(index -> index.unbuilt(index.id()))
                : keyspace;
    }

    private void announce() {
        long version = schema.version();
        if (announcing
                || awaitsTable
                || announcedBy(node.view().self()) == version
                || writes.keySet().stream().anyMatch(other -> other != version)) return;
        announcing = true;
        Bytes key = SchemaRows.NODE.concat(Bytes.ofLong(node.view().self().value()));
        table.writeEvenIfFull(List.of(), List.of(new Mutation.Put(key, Bytes.ofLong(version))))
                .always(() -> {
                    announcing = false;
                    if (version != schema.version()) announce();
                });
    }
}
