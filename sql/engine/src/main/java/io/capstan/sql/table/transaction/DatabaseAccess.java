package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import java.util.Base64;
import java.util.List;
import java.util.function.UnaryOperator;

/// The owner of a database and the privileges on it. They are among its [StoredSettings], under a
/// name that no role can have. So a session of any database can change them in its transaction.
public record DatabaseAccess(String database) {
    public static final String ROLE = "/access";

    private static final AccessList INITIAL =
            new AccessList(0, 0, 0, AccessList.NO_OWNER, false, null);

    public static AccessList in(List<StoredSettings.Entry> entries) {
        for (StoredSettings.Entry entry : entries)
            if (entry.role().equals(ROLE))
                return AccessList.read(
                        0, new WireReader(Bytes.wrap(Base64.getDecoder().decode(entry.value()))));
        return INITIAL;
    }

    public AccessList read(SqlTransaction transaction) {
        return exists(transaction.database().store()) ? in(place().read(transaction)) : INITIAL;
    }

    /// For lists of databases, which must not fail because one of them is down.
    public AccessList readAtHand(KvDatabase store) {
        try {
            return place().existsIn(store.keyspacesAtHand())
                    ? in(place().readAtHand(store))
                    : INITIAL;
        } catch (KvException _) {
            return INITIAL;
        }
    }

    public void change(SqlTransaction transaction, UnaryOperator<AccessList> edit) {
        KvDatabase store = transaction.database().store();
        store.require(Feature.SQL_OBJECTS, "an owner or privilege of a database");
        if (!exists(store)) place().create(store);
        place().change(transaction, entries -> replace(entries, edit));
    }

    /// In a transaction of its own, which `through` runs.
    public void changeSeparately(Database through, UnaryOperator<AccessList> edit) {
        through.runSeparately(
                separate -> place().change(separate, entries -> replace(entries, edit)));
    }

    private static void replace(
            List<StoredSettings.Entry> entries, UnaryOperator<AccessList> edit) {
        var out = new WireWriter();
        edit.apply(in(entries)).write(out);
        entries.removeIf(entry -> entry.role().equals(ROLE));
        entries.add(
                new StoredSettings.Entry(
                        ROLE, "", Base64.getEncoder().encodeToString(out.take().toArray())));
    }

    public boolean isKnown(KvDatabase store) {
        return KeyspaceNames.BUILT_IN_DATABASES.contains(database) || exists(store);
    }

    private boolean exists(KvDatabase store) {
        return place().existsIn(store.keyspacesAtHand()) || place().existsIn(store.keyspaces());
    }

    private StoredSettings place() {
        return new StoredSettings(database);
    }
}
