package io.capstan.sqlstore;

import static java.util.Objects.requireNonNull;

import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.store.KvException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Verifies the rows that a transaction [expects][KvTransaction#expect].
///
/// They are read together with other keys of their table where possible, otherwise just before the
/// scan or lock. A commit requires the versions that those reads found.
final class ExpectedRowChecks {
    private record Expected(String keyspace, Bytes key, @Nullable Bytes value) {}

    private final Transaction transaction;
    private final TransactionTables tables;
    private final StepWaiter waiter;
    private final boolean hasOneSnapshot;
    private final Map<Expected, HybridTime> verifiedVersions = new LinkedHashMap<>();
    private List<Expected> pending = new ArrayList<>();

    ExpectedRowChecks(
            Transaction transaction,
            Isolation isolation,
            TransactionTables tables,
            StepWaiter waiter) {
        this.transaction = transaction;
        this.tables = tables;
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
        pending.removeIf(verifiedVersions::containsKey);
        verify();
        for (Expected expected : all)
            transaction.requireVersion(
                    tables.get(expected.keyspace()),
                    expected.key(),
                    requireNonNull(verifiedVersions.get(expected)));
        if (!hasOneSnapshot || all.isEmpty()) return;
        for (Expected earlier : verifiedVersions.keySet())
            transaction.forgetRead(tables.get(earlier.keyspace()), earlier.key());
    }

    private List<Expected> takeUnverified() {
        List<Expected> taken = pending;
        pending = new ArrayList<>();
        if (hasOneSnapshot) taken.removeIf(verifiedVersions::containsKey);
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

    private Map<Bytes, Row> read(String keyspace, List<Expected> toVerify, List<Bytes> otherKeys) {
        List<Bytes> keys = new ArrayList<>(otherKeys);
        for (Expected expected : toVerify) keys.add(expected.key());
        Map<Bytes, Row> rows = waiter.await(transaction.getAllAsync(tables.get(keyspace), keys));
        for (Expected expected : toVerify) {
            Row row = rows.get(expected.key());
            if (!Objects.equals(row == null ? null : row.value(), expected.value()))
                throw new KvException(
                        KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
            verifiedVersions.put(expected, row == null ? HybridTime.ZERO : row.version());
        }
        return rows;
    }
}
