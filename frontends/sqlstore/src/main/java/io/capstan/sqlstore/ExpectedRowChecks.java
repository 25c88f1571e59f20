package io.capstan.sqlstore;

import static java.util.Objects.requireNonNull;

import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.VersionCopy;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Verifies the rows that a transaction [expects][KvTransaction#expect].
///
/// They are read together with other keys of their table where possible, otherwise just before the
/// scan or lock. A commit requires the versions that those reads found.
///
/// A [copy][VersionCopy] with the expected value stands in for its original. If it is gone or has
/// another value, a second read asks the original, and only that can fail the expectation.
final class ExpectedRowChecks {
    private record Expected(String keyspace, Bytes key, @Nullable Bytes value) {}

    /// The row that had the expected value: the original or a copy.
    private record Proof(Bytes key, HybridTime version) {}

    private final Transaction transaction;
    private final TransactionTables tables;
    private final TransactionShards shards;
    private final StepWaiter waiter;
    private final boolean hasOneSnapshot;
    private final Map<Expected, Proof> proofs = new LinkedHashMap<>();
    private List<Expected> pending = new ArrayList<>();

    ExpectedRowChecks(
            Transaction transaction,
            Isolation isolation,
            TransactionTables tables,
            TransactionShards shards,
            StepWaiter waiter) {
        this.transaction = transaction;
        this.tables = tables;
        this.shards = shards;
        this.waiter = waiter;
        hasOneSnapshot = isolation != Isolation.READ_COMMITTED;
    }

    void add(String keyspace, Bytes key, @Nullable Bytes value) {
        pending.add(new Expected(keyspace, key, value));
    }

    void verify() {
        verifyAll(takeUnverified());
    }

    /// Verifies what is pending, and reads the keys.
    Map<Bytes, Row> verifyAndRead(String keyspace, List<Bytes> keys) {
        List<Expected> rest = takeUnverified();
        List<Expected> here = removeAllIn(keyspace, rest);
        verifyAll(rest);
        return read(keyspace, here, keys);
    }

    /// Makes the commit fail unless what is pending still holds then.
    ///
    /// Earlier expectations were only conditions of their reads, so the commit does not check them.
    void requireAtCommit() {
        List<Expected> all = List.copyOf(pending);
        shards.beginCommit();
        pending.removeIf(this::hasProofForCommit);
        verifyAll(takePending());
        for (Expected expected : all) {
            Proof proof = requireNonNull(proofs.get(expected));
            transaction.requireVersion(
                    tables.get(expected.keyspace()), proof.key(), proof.version());
        }
        if (!hasOneSnapshot || all.isEmpty()) return;
        proofs.forEach((earlier, proof) -> forgetRead(earlier, proof.key()));
    }

    /// One more read costs less than one more shard in the commit.
    private boolean hasProofForCommit(Expected expected) {
        Proof proof = proofs.get(expected);
        if (proof == null) return false;
        return !shards.addsShard(expected.keyspace(), proof.key())
                || shards.addsShard(expected.keyspace(), copyOf(expected).orElse(expected.key()));
    }

    private List<Expected> takeUnverified() {
        List<Expected> taken = takePending();
        if (hasOneSnapshot) taken.removeIf(proofs::containsKey);
        return taken;
    }

    private List<Expected> takePending() {
        List<Expected> taken = pending;
        pending = new ArrayList<>();
        return taken;
    }

    private void verifyAll(List<Expected> rest) {
        while (!rest.isEmpty()) {
            String keyspace = rest.getFirst().keyspace();
            read(keyspace, removeAllIn(keyspace, rest), List.of());
        }
    }

    private static List<Expected> removeAllIn(String keyspace, List<Expected> from) {
        List<Expected> removed = new ArrayList<>(from);
        removed.removeIf(expected -> !expected.keyspace().equals(keyspace));
        from.removeAll(removed);
        return removed;
    }

    private Optional<Bytes> copyOf(Expected expected) {
        return shards.copyForRead(expected.keyspace(), expected.key(), expected.value());
    }

    private Map<Bytes, Row> read(String keyspace, List<Expected> toVerify, List<Bytes> otherKeys) {
        List<Bytes> keys = new ArrayList<>(otherKeys);
        for (Expected expected : toVerify) keys.add(copyOf(expected).orElse(expected.key()));
        Map<Bytes, Row> rows = getAll(keyspace, keys);
        List<Expected> withoutCopy = new ArrayList<>(0);
        for (int i = 0; i < toVerify.size(); i++) {
            Expected expected = toVerify.get(i);
            Bytes key = keys.get(otherKeys.size() + i);
            if (key.equals(expected.key())) checkOriginal(expected, rows.get(key));
            else if (!checkCopy(expected, key, rows.get(key))) withoutCopy.add(expected);
        }
        if (withoutCopy.isEmpty()) return rows;
        Map<Bytes, Row> originals =
                getAll(keyspace, withoutCopy.stream().map(Expected::key).toList());
        withoutCopy.forEach(expected -> checkOriginal(expected, originals.get(expected.key())));
        return rows;
    }

    private Map<Bytes, Row> getAll(String keyspace, List<Bytes> keys) {
        return waiter.await(transaction.getAllAsync(tables.get(keyspace), keys));
    }

    private void checkOriginal(Expected expected, @Nullable Row row) {
        if (!Objects.equals(row == null ? null : row.value(), expected.value()))
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
        remember(
                expected, new Proof(expected.key(), row == null ? HybridTime.ZERO : row.version()));
    }

    private boolean checkCopy(Expected expected, Bytes key, @Nullable Row row) {
        if (row != null
                && row.value().equals(VersionCopy.value(requireNonNull(expected.value())))) {
            remember(expected, new Proof(key, row.version()));
            return true;
        }
        shards.copyFailed(expected.keyspace(), key);
        forgetRead(expected, key);
        return false;
    }

    /// A commit that checks all reads needs only the latest proof of a row.
    private void remember(Expected expected, Proof proof) {
        if (shards.isSplit(expected.keyspace()))
            proofs.forEach((earlier, old) -> {
                if (earlier.keyspace().equals(expected.keyspace())
                        && earlier.key().equals(expected.key())
                        && !old.key().equals(proof.key())) forgetRead(earlier, old.key());
            });
        proofs.put(expected, proof);
    }

    private void forgetRead(Expected expected, Bytes key) {
        transaction.forgetRead(tables.get(expected.keyspace()), key);
    }
}
