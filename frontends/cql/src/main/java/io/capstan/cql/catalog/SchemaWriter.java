package io.capstan.cql.catalog;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.client.Promise;
import io.capstan.client.Promise.Nothing;
import io.capstan.client.RequestFailure;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCategory;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.cql.ddl.SchemaChange;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.row.Storage;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.KeyspaceCodec;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.statement.StoreErrors;
import io.capstan.cql.store.Level;
import io.capstan.cql.store.RowStore;
import io.capstan.cql.store.StoreOutcome;
import io.capstan.cql.syntax.QualifiedName;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.ClusterNode;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Changes the stored schema, one statement of this node at a time.
///
/// Invariants
/// 1. A change is written only if the stamp that it was computed from is still there.
/// 2. The tables that a schema names are created before it is written, and dropped only after a
///    later one, which lists them as garbage, is written.
/// 3. A table is listed as unclaimed before it is created. Either the change that names it or
///    [SchemaJobs] removes that row, never both. So a crash leaves no table behind.
/// 4. The client's answer waits until the living nodes have the change, for [#AGREEMENT_WAIT] at
///    most.
public final class SchemaWriter {
    private static final Duration AGREEMENT_WAIT = Duration.ofSeconds(3);

    /// After so many lost races with other nodes, or behind so many waiting statements, a statement
    /// gets `OVERLOADED`.
    private static final int MAX_ATTEMPTS = 50;

    private static final int MAX_WAITING = 1000;

    /// A keyspace is one row, and the whole schema one answer. A change that passes these is
    /// refused.
    private static final int MAX_KEYSPACE_BYTES = 1 << 20;

    private static final int MAX_SCHEMA_BYTES = 3 << 20;

    /// Computes a change from the newest schema; null if there is nothing to do.
    public interface Edit {
        @Nullable SchemaChange apply(Schema schema);
    }

    /// A change, if there was one to make, and the version that has it.
    private record Written(Optional<SchemaChange> change, long version) {}

    private record Waiter(Promise<Written> agreed, Written written) {}

    private final GatewayNode node;
    private final SchemaFollower follower;
    private final RowStore store;
    private final ArrayDeque<Promise<Nothing>> turns = new ArrayDeque<>();
    private final List<Waiter> waiters = new ArrayList<>();

    public SchemaWriter(GatewayNode node, SchemaFollower follower, RowStore store) {
        this.node = node;
        this.follower = follower;
        this.store = store;
        follower.onChange(this::wakeWaiters);
        node.view().onChange(this::wakeWaiters);
    }

    public Promise<Optional<SchemaChange>> submit(Edit edit) {
        return inTurn(edit).map(Written::change);
    }

    /// Gives the table new, empty storage. As in Cassandra this needs all nodes: one that did not
    /// hear of it would go on writing to the storage that is about to be dropped.
    public Promise<Nothing> truncate(QualifiedName name) {
        List<ClusterNode> nodes = gateways().toList();
        int alive = (int) nodes.stream().filter(ClusterNode::isAlive).count();
        if (alive < nodes.size())
            StoreErrors.requireDone(new StoreOutcome.Unavailable(Level.ALL, nodes.size(), alive));
        Edit renewal =
                schema ->
                        SchemaChange.updated(
                                schema.require(name.requireKeyspace()),
                                schema.require(name).withStorage(""));
        return inTurn(renewal)
                .map(written -> {
                    if (isAnnounced(written.version, _ -> true)) return Nothing.NOTHING;
                    throw new CqlException(
                            ErrorKind.TRUNCATE,
                            "Error during truncate: not all nodes have confirmed it, but it will reach them");
                });
    }

    private Promise<Written> inTurn(Edit edit) {
        if (turns.size() >= MAX_WAITING)
            return Promise.failed(
                    new CqlException(
                            ErrorKind.OVERLOADED,
                            "too many changes of the schema are waiting; retry later"));
        turns.add(turns.isEmpty() ? Promise.done() : new Promise<>());
        return turns.getLast()
                .then(_ -> attempt(edit, 1))
                .recover(RequestFailure.class, why -> Promise.failed(notWritten(why.outcome())))
                .always(() -> {
                    turns.removeFirst();
                    if (!turns.isEmpty()) turns.getFirst().complete(Nothing.NOTHING);
                })
                .then(this::awaitAgreement);
    }

    private Promise<Written> attempt(Edit edit, int number) {
        if (number > MAX_ATTEMPTS)
            throw new CqlException(
                    ErrorKind.OVERLOADED, "other nodes keep changing the schema; retry later");
        return follower.refresh()
                .then(_ -> {
                    Schema schema = follower.schema();
                    SchemaChange change = edit.apply(schema);
                    if (change == null)
                        return Promise.of(new Written(Optional.empty(), schema.version()));
                    var written = new Written(Optional.of(change), schema.version() + 1);
                    return write(schema, change)
                            .then(isWritten ->
                                    isWritten ? Promise.of(written) : attempt(edit, number + 1));
                });
    }

    /// False if another node has changed the schema first.
    private Promise<Boolean> write(Schema schema, SchemaChange change) {
        Bytes stamp = follower.stamp();
        Keyspace before = schema.keyspace(change.keyspace());
        Keyspace after = change.after() == null ? null : withStorage(change.after());
        var mutations =
                new ArrayList<>(
                        List.of(
                                keyspaceRow(change.keyspace(), after),
                                new Mutation.Put(
                                        SchemaRows.STAMP,
                                        Bytes.ofLong(schema.version() + 1)
                                                .concat(Bytes.ofLong(node.loop().randomLong())))));
        for (String table : missingIn(after, before))
            mutations.add(new Mutation.Put(SchemaRows.garbage(table), Bytes.EMPTY));
        if (stamp.equals(SchemaRows.FIRST_STAMP) && node.view().allows(Feature.HISTORY_EPOCHS))
            mutations.add(SchemaRows.renewedAfter(node.view().lastRecovery()));
        var conditions = new ArrayList<Condition>();
        conditions.add(
                stamp.equals(SchemaRows.FIRST_STAMP)
                        ? new Condition.Absent(SchemaRows.STAMP)
                        : new Condition.ValueIs(SchemaRows.STAMP, stamp));
        List<String> created = missingIn(before, after);
        for (String table : created) {
            conditions.add(new Condition.Exists(SchemaRows.unclaimed(table)));
            mutations.add(new Mutation.Delete(SchemaRows.unclaimed(table)));
        }

        boolean frees =
                change.verb() == SchemaChange.Verb.DROPPED || !missingIn(after, before).isEmpty();
        Promise<Nothing> prepared =
                after == null || created.isEmpty()
                        ? Promise.done()
                        : create(created, Storage.replication(after));
        return prepared.then(_ ->
                dropUnlessWritten(
                        created,
                        frees
                                ? follower.table.writeEvenIfFull(conditions, mutations)
                                : follower.table.write(conditions, mutations)));
    }

    private Promise<Nothing> create(List<String> tables, DeclaredReplicas replication) {
        var unclaimed = new ArrayList<Mutation>();
        for (String table : tables)
            unclaimed.add(new Mutation.Put(SchemaRows.unclaimed(table), Bytes.EMPTY));
        return StoreErrors.translated(
                follower.table
                        .writeEvenIfFull(List.of(), unclaimed)
                        .then(_ ->
                                Promise.forEach(
                                        tables, table -> store.create(table, replication))));
    }

    private Keyspace withStorage(Keyspace keyspace) {
        Keyspace stored = keyspace;
        for (Table table : keyspace.tables().values())
            if (table.storage().isEmpty())
                stored = stored.withTable(Storage.renew(table, node.loop()::randomLong));
        return stored;
    }

    private Mutation keyspaceRow(String name, @Nullable Keyspace keyspace) {
        Bytes key = SchemaRows.KEYSPACE.concat(Bytes.utf8(name));
        if (keyspace == null) return new Mutation.Delete(key);
        Bytes value = KeyspaceCodec.encode(keyspace);
        check(
                value.length() <= MAX_KEYSPACE_BYTES,
                "The schema of keyspace {} would be larger than {} bytes; use another keyspace",
                name,
                MAX_KEYSPACE_BYTES);
        check(
                value.length() + follower.bytesBeside(name) <= MAX_SCHEMA_BYTES,
                "The schema would be larger than {} bytes; drop tables first",
                MAX_SCHEMA_BYTES);
        return new Mutation.Put(key, value);
    }

    private static List<String> missingIn(@Nullable Keyspace one, @Nullable Keyspace other) {
        var names = new TreeSet<>(Storage.names(other));
        Storage.names(one).forEach(names::remove);
        return List.copyOf(names);
    }

    /// The names are this attempt's alone. So no schema has them, unless the write may have
    /// happened.
    private Promise<Boolean> dropUnlessWritten(List<String> created, Promise<Boolean> write) {
        return write.map(
                        isWritten -> {
                            if (!isWritten) created.forEach(store::drop);
                            return isWritten;
                        })
                .recover(
                        RequestFailure.class,
                        why -> {
                            if (why.outcome() instanceof Outcome.Unknown(String reason))
                                throw StoreErrors.timedOut(
                                        new StoreOutcome.Timeout(
                                                Level.QUORUM,
                                                0,
                                                1,
                                                StoreOutcome.Step.SIMPLE,
                                                reason));
                            created.forEach(store::drop);
                            throw why;
                        });
    }

    private static CqlException notWritten(NodeOutcome outcome) {

        String reason =
                outcome instanceof Refusal refused
                        ? refused.message()
                        : "its table does not answer";
        String message = "The schema was not changed: " + reason;
        if (outcome instanceof Refusal refused
                && refused.code().category() == ErrorCategory.NO_SPACE)
            return new CqlException(ErrorKind.INVALID, message);
        return new CqlException(
                ErrorKind.UNAVAILABLE, message, StoreErrors.counts(Level.QUORUM, 1, 0).toBytes());
    }

    private Promise<Written> awaitAgreement(Written written) {
        var waiter = new Waiter(new Promise<>(), written);
        waiters.add(waiter);
        waiter.agreed.always(() -> waiters.remove(waiter));
        wakeWaiters();
        node.loop().schedule(AGREEMENT_WAIT, () -> waiter.agreed.complete(written));
        return waiter.agreed;
    }

    private void wakeWaiters() {
        for (Waiter waiter : List.copyOf(waiters))
            if (isAnnounced(waiter.written.version, ClusterNode::isAlive))
                waiter.agreed.complete(waiter.written);
    }

    /// Whether all the chosen nodes that serve CQL write by this version or a later one.
    boolean isAnnounced(long version, Predicate<ClusterNode> chosen) {
        return follower.schema().version() >= version
                && gateways()
                        .filter(chosen)
                        .allMatch(each -> follower.announcedBy(each.id()) >= version);
    }

    Stream<ClusterNode> gateways() {
        return node.view().nodes().stream()
                .filter(each -> each.address(GatewayKind.CQL).isPresent());
    }
}
