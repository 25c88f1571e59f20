package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.KvTransaction.LockMode;
import io.capstan.sql.table.transaction.OnlineTable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds or removes doubtful entries of an index, according to what their rows hold now.
///
/// A transaction waits only for its first lock. If a later one is taken, it commits what it has,
/// and the next one begins with that lock. So it never takes part in a deadlock, of which a user's
/// transaction could be the victim.
final class IndexRepair {

    /// A repair locks its rows, so writers may wait for so many.
    static final int ENTRIES_PER_TRANSACTION = 64;

    private record Lock(Bytes key, LockMode mode) {}

    /// How many entries a transaction has repaired, and which lock it did not get.
    private record Step(int repaired, @Nullable Lock missed) {}

    private final WritableTable table;
    private final RowRules rules;
    private final IndexDefinition index;
    private final OnlineTable online;
    private final String keyspace;
    private @Nullable Lock lastAsked;

    IndexRepair(WriteContext context, WritableTable table, RowRules rules, IndexDefinition index) {
        this.table = table;
        this.rules = rules;
        this.index = index;
        online = new OnlineTable(context.transaction().database(), table.definition());
        keyspace = table.definition().storage().keyspace().name();
    }

    void run(List<KvPage.Entry> doubtful) {
        List<KvPage.Entry> rest = doubtful;
        for (var last = new Step(0, null); !rest.isEmpty(); ) {
            List<KvPage.Entry> entries = rest;
            Lock first = last.missed();
            last = online.write(transaction -> repair(entries, first, transaction));
            rest = rest.subList(last.repaired(), rest.size());
        }
    }

    private Step repair(List<KvPage.Entry> entries, @Nullable Lock first, KvTransaction store) {
        if (first != null) store.lock(keyspace, first.key(), first.mode());
        int repaired = 0;
        try {
            for (; repaired < entries.size(); repaired++) repair(entries.get(repaired), store);
            return new Step(repaired, null);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.LOCK_NOT_AVAILABLE) throw failure;
            return new Step(repaired, lastAsked);
        }
    }

    /// The key of an entry that is not unique contains its row's, so the row's lock covers it.
    private void repair(KvPage.Entry entry, KvTransaction store) {
        Bytes key = entry.key();
        boolean belongs = owner(key, entry.value(), store) != null;
        Bytes stored = index.isUnique() ? lock(key, LockMode.EXCLUSIVE, store) : null;
        if (stored != null && !stored.equals(entry.value())) {
            if (!belongs) return;
            @Nullable Object[] other = owner(key, stored, store);
            if (other != null)
                throw rules.violations().existingDuplicate(index, rules.describeKey(index, other));
        }
        if (belongs) store.put(keyspace, key, entry.value());
        else store.delete(keyspace, key);
    }

    /// The row that the pointer leads to, if an entry with this key belongs to it.
    private @Nullable Object @Nullable [] owner(
            Bytes entryKey, Bytes pointer, KvTransaction store) {
        Bytes rowKey = table.stored().rowKey(pointer);
        return rules.ownerOf(entryKey, rowKey, lock(rowKey, LockMode.SHARED, store));
    }

    private @Nullable Bytes lock(Bytes key, LockMode mode, KvTransaction store) {
        lastAsked = new Lock(key, mode);
        return store.lockNoWait(keyspace, key, mode);
    }
}
