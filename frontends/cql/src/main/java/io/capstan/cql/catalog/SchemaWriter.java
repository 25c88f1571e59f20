package io.capstan.cql.catalog;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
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
import io.capstan.serving.cluster.GatewayKind;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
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

    private record Job(
            Edit edit,
            boolean needsAllNodes,
            Consumer<@Nullable SchemaChange> done,
            Consumer<RuntimeException> failed) {}

    private record Waiter(long version, Runnable then) {}

    private final GatewayNode node;
    private final SchemaFollower follower;
    private final RowStore store;
    private final ArrayDeque<Job> jobs = new ArrayDeque<>();
    private final List<Waiter> waiters = new ArrayList<>();

    public SchemaWriter(GatewayNode node, SchemaFollower follower, RowStore store) {
        this.node = node;
        this.follower = follower;
        this.store = store;
        follower.onChange(this::wakeWaiters);
        node.view().onChange(this::wakeWaiters);
    }

    public void submit(
            Edit edit, Consumer<@Nullable SchemaChange> done, Consumer<RuntimeException> failed) {
        submit(new Job(edit, false, done, failed));
    }

    /// Gives the table new, empty storage. As in Cassandra this needs all nodes: one that did not
    /// hear of it would go on writing to the storage that is about to be dropped.
    public void truncate(QualifiedName name, Runnable done, Consumer<RuntimeException> failed) {
        List<ClusterNode> nodes = gateways().toList();
        int alive = (int) nodes.stream().filter(ClusterNode::isAlive).count();
        if (alive < nodes.size())
            StoreErrors.requireDone(new StoreOutcome.Unavailable(Level.ALL, nodes.size(), alive));
        submit(
                new Job(
                        schema ->
                                SchemaChange.updated(
                                        schema.require(name.requireKeyspace()),
                                        schema.require(name).withStorage("")),
                        true,
                        _ -> done.run(),
                        failed));
    }

    private void submit(Job job) {
        if (isFull())
            throw new CqlException(
                    ErrorKind.OVERLOADED,
                    "too many changes of the schema are waiting; retry later");
        jobs.add(job);
        if (jobs.size() == 1) attempt(1);
    }

    boolean isFull() {
        return jobs.size() >= MAX_WAITING;
    }

    private void attempt(int number) {
        follower.refresh(
                () -> guarded(() -> compute(number)), outcome -> fail(notWritten(outcome)));
    }

    private void compute(int number) {
        Schema schema = follower.schema();
        Bytes stamp = follower.stamp();
        SchemaChange change = jobs.getFirst().edit.apply(schema);
        if (change == null) {
            Job job = finish();
            awaitAgreement(schema.version(), () -> job.done.accept(null));
            return;
        }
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
        Consumer<Outcome> then =
                outcome -> written(outcome, change, schema.version() + 1, created, number);
        boolean frees =
                change.verb() == SchemaChange.Verb.DROPPED || !missingIn(after, before).isEmpty();
        Runnable write =
                frees
                        ? () -> follower.write(conditions, mutations, then)
                        : () -> follower.writeIfRoom(conditions, mutations, then);
        if (after == null || created.isEmpty()) write.run();
        else create(created, Storage.replication(after), write);
    }

    private void create(List<String> tables, DeclaredReplicas replication, Runnable then) {
        var unclaimed = new ArrayList<Mutation>();
        for (String table : tables)
            unclaimed.add(new Mutation.Put(SchemaRows.unclaimed(table), Bytes.EMPTY));
        BiConsumer<String, Consumer<StoreOutcome>> create =
                (table, done) -> store.create(table, replication, done);
        follower.write(
                List.of(),
                unclaimed,
                outcome -> {
                    if (outcome instanceof Outcome.Done)
                        guarded(() -> each(tables.iterator(), create, then));
                    else fail(notWritten(outcome));
                });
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

    private void each(
            Iterator<String> tables,
            BiConsumer<String, Consumer<StoreOutcome>> action,
            Runnable then) {
        if (!tables.hasNext()) {
            then.run();
            return;
        }
        action.accept(
                tables.next(),
                outcome ->
                        node.loop()
                                .execute(() ->
                                        guarded(() -> {
                                            StoreErrors.requireDone(outcome);
                                            each(tables, action, then);
                                        })));
    }

    private void written(
            Outcome outcome, SchemaChange change, long version, List<String> created, int number) {
        if (outcome instanceof Outcome.Done done
                && !(done.result() instanceof Result.ConditionFailed)) {
            Job job = finish();
            awaitAgreement(
                    version,
                    () -> {
                        if (!job.needsAllNodes || isAnnounced(version, _ -> true))
                            job.done.accept(change);
                        else
                            job.failed.accept(
                                    new CqlException(
                                            ErrorKind.TRUNCATE,
                                            "Error during truncate: not all nodes have confirmed it, but it will reach them"));
                    });
            return;
        }
        if (outcome instanceof Outcome.Unknown(String reason)) {
            fail(
                    StoreErrors.timedOut(
                            new StoreOutcome.Timeout(
                                    Level.QUORUM, 0, 1, StoreOutcome.Step.SIMPLE, reason)));
            return;
        }
        // These names are this attempt's alone, and no schema has them.
        for (String table : created) store.drop(table, _ -> {});
        if (outcome instanceof Outcome.Done && number < MAX_ATTEMPTS) attempt(number + 1);
        else fail(notWritten(outcome));
    }

    private static CqlException notWritten(Outcome outcome) {
        if (outcome instanceof Outcome.Done)
            return new CqlException(
                    ErrorKind.OVERLOADED, "other nodes keep changing the schema; retry later");
        String reason =
                outcome instanceof Outcome.Refused refused
                        ? refused.message()
                        : "its table does not answer";
        return new CqlException(
                ErrorKind.UNAVAILABLE,
                "The schema was not changed: " + reason,
                StoreErrors.counts(Level.QUORUM, 1, 0).toBytes());
    }

    private void awaitAgreement(long version, Runnable then) {
        var waiter = new Waiter(version, then);
        waiters.add(waiter);
        wakeWaiters();
        node.loop()
                .schedule(
                        AGREEMENT_WAIT,
                        () -> {
                            if (waiters.remove(waiter)) then.run();
                        });
    }

    private void wakeWaiters() {
        for (Waiter waiter : List.copyOf(waiters)) {
            if (isAnnounced(waiter.version, ClusterNode::isAlive) && waiters.remove(waiter))
                waiter.then.run();
        }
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

    private void guarded(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            fail(e);
        }
    }

    private void fail(RuntimeException error) {
        finish().failed.accept(error);
    }

    private Job finish() {
        Job job = jobs.removeFirst();
        if (!jobs.isEmpty()) attempt(1);
        return job;
    }
}
