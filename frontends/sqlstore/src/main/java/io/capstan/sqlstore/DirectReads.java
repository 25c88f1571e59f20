package io.capstan.sqlstore;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.ReadExtra;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sql.store.KvDirectRead;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.Suspension;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Sends each [KvDirectRead] as a transaction would send its first read, so it is as fresh.
record DirectReads(
        CapstanClient client, VersionCopies copies, SchemaLeases leases, LoopWaits loop) {
    /// Short, because a transaction then tries for as long as usual.
    private static final Duration DEADLINE = Duration.ofSeconds(1);

    private static final long MAX_BYTES = 64 << 10;
    private static final ReadTime NEWEST = new ReadTime(ReadTime.Choice.FRESH, HybridTime.ZERO);

    /// The further keys to read, and the test of the answer and its timestamp.
    private record Proof(List<Bytes> keys, BiPredicate<KvDirectRead.Answer, HybridTime> isIn) {
        static Proof ofRow(Bytes key, Bytes value) {
            return new Proof(
                    List.of(key), (answer, _) -> Objects.equals(value, answer.values().get(key)));
        }
    }

    /// `main` has the catalog.
    @Nullable KvDirectRead begin(
            Table main,
            Table table,
            Bytes catalogVersion,
            KvDirectRead.Request request,
            WaitLimit limit) {
        if (table.policy().commitWait()
                || !(table.policy().consistency() instanceof Consistency.Linearizable)) return null;
        Bytes first = request.scan() == null ? request.keys().getFirst() : request.scan().from();
        boolean isHashed = !table.id().equals(main.id());
        if (isHashed && !isForOneRow(request)) return null;
        Proof proof =
                isHashed
                        ? proofByLease(main, catalogVersion)
                        : proofNear(first, table, catalogVersion);
        if (proof == null) return null;
        TransactionQuery.Read query = query(request, first, proof.keys());
        NodeOutcome called = client.transactions().callOnce(table.id(), query);
        return new KvDirectRead() {
            private @Nullable CompletableFuture<NodeOutcome> outcome =
                    called == null ? null : CompletableFuture.completedFuture(called);

            @Override
            public boolean isAnswered() {
                return called != null;
            }

            @Override
            public Suspension send() {
                outcome =
                        client.transactions()
                                .sendOnce(table.id(), query, DEADLINE)
                                .toCompletableFuture();
                return loop.until(outcome, _ -> isInterrupted(limit));
            }

            @Override
            public @Nullable Answer answer() {
                if (outcome == null
                        || !outcome.isDone()
                        || !(outcome.join() instanceof Outcome.Done done)) return null;
                Answer answer = answerOf(request, (TransactionResult.RowsRead) done.result());
                return answer != null && proof.isIn().test(answer, done.stamp()) ? answer : null;
            }
        };
    }

    /// Any other read of a hashed table is likely to need several shards.
    private static boolean isForOneRow(KvDirectRead.Request request) {
        return request.scan() == null
                && request.keys().size() == 1
                && request.rowPrefix().isEmpty();
    }

    /// What shows the catalog's version in a read of that key's shard; null if nothing is known.
    private @Nullable Proof proofNear(Bytes key, Table table, Bytes version) {
        ShardStarts shards = copies.shardsOf(table);
        if (!shards.isSplit() || shards.of(key).equals(shards.of(StorageKeys.CATALOG_VERSION)))
            return Proof.ofRow(StorageKeys.CATALOG_VERSION, version);
        if (!leases.areAllowed())
            return copies.find(table, StorageKeys.CATALOG_VERSION, version, key)
                    .map(copy -> Proof.ofRow(copy, VersionCopy.value(version)))
                    .orElse(null);
        return proofByLease(table, version);
    }

    private @Nullable Proof proofByLease(Table main, Bytes version) {
        SchemaLease lease = leases.latest(main);
        return lease != null && lease.holds() && lease.row().value().equals(version)
                ? new Proof(List.of(), (_, time) -> lease.holdsAt(time))
                : null;
    }

    private static TransactionQuery.Read query(
            KvDirectRead.Request request, Bytes first, List<Bytes> proofKeys) {
        KvScan scan = request.scan();
        List<Bytes> keys = new ArrayList<>(request.keys().size() + 1);
        keys.addAll(request.keys());
        keys.addAll(proofKeys);
        return new TransactionQuery.Read(
                scan == null
                        ? new RowsToRead.Keys(keys)
                        : new RowsToRead.Page(
                                new KeyRange(scan.from(), scan.to()),
                                scan.from(),
                                ScanConversions.limit(scan)),
                NEWEST,
                Optional.empty(),
                Optional.empty(),
                (scan == null || keys.isEmpty()) && request.rowPrefix().isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                ScanConversions.related(
                                        scan == null ? List.of() : keys,
                                        first,
                                        request.rowPrefix())));
    }

    private static KvDirectRead.@Nullable Answer answerOf(
            KvDirectRead.Request request, TransactionResult.RowsRead read) {
        if (read.positions().size() != 1 || read.changed() || !read.unread().isEmpty()) return null;
        List<Row> related =
                read.extra().orElse(null) instanceof ReadExtra.Rows(List<Row> rows)
                        ? rows
                        : List.of();
        if (sizeBytes(read.rows()) + sizeBytes(related) > MAX_BYTES) return null;
        Map<Bytes, @Nullable Bytes> values = new LinkedHashMap<>();
        for (Bytes key : request.keys()) values.put(key, null);
        for (Row row : related) values.put(row.key(), row.value());
        if (request.scan() == null) {
            for (Row row : read.rows()) values.put(row.key(), row.value());
            return new KvDirectRead.Answer(values, null);
        }
        PageRead page = read.page().orElseThrow();
        Bytes end = page.routingKeys().until();
        return new KvDirectRead.Answer(
                values,
                ScanConversions.of(
                        request.scan(),
                        read.rows(),
                        page.keys().contains(end) ? end : Bytes.EMPTY));
    }

    private static long sizeBytes(List<Row> rows) {
        long bytes = 0;
        for (Row row : rows) bytes += row.key().length() + row.value().length();
        return bytes;
    }

    private static boolean isInterrupted(WaitLimit limit) {
        try {
            limit.check();
            return false;
        } catch (SqlException _) {
            return true;
        }
    }
}
