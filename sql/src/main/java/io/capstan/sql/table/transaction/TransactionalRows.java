package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// A keyspace inside a transaction.
record TransactionalRows(SqlTransaction transaction, String keyspace) implements RowStore {
    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        if (keys.isEmpty()) return new ArrayList<>();
        return transaction.read(false, store -> store.getAll(keyspace, keys));
    }

    @Override
    public KvPage scan(KvScan scan) {
        return transaction.read(false, store -> store.scan(scan));
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        return transaction.read(false, store -> store.scanVerified(scan));
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        var mode =
                lock.exclusive() ? KvTransaction.LockMode.EXCLUSIVE : KvTransaction.LockMode.SHARED;
        if (lock.waitPolicy() == RowLock.WaitPolicy.WAIT && !keys.isEmpty()) {
            return transaction.read(true, store -> store.lockAll(keyspace, keys, mode));
        }
        List<@Nullable Bytes> values = new ArrayList<>();
        for (Bytes key : keys) {
            try {
                values.add(
                        transaction.<@Nullable Bytes>read(
                                true, store -> store.lockNoWait(keyspace, key, mode)));
            } catch (KvException failure) {
                boolean skips = lock.waitPolicy() == RowLock.WaitPolicy.SKIP_LOCKED;
                if (!skips || failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw failure;
                values.add(null);
            }
        }
        return values;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        values.forEach((key, value) -> {
            if (value == null) transaction.store().delete(keyspace, key);
            else transaction.store().put(keyspace, key, value);
        });
    }
}
