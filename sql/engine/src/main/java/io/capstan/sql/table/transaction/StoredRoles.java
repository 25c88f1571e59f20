package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.access.Roles;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.wire.RoleCodec;
import io.capstan.kernel.roles.RoleLimits;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.Trust;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/// The roles that SQL has created in an insecure cluster. They are one row beside the settings for
/// all databases. A secure cluster never uses it, so nobody can prepare users for the day when the
/// cluster is secured.
///
/// One instance serves all sessions of a node, and remembers the row [for a while][Trust#ROLES].
public final class StoredRoles {

    private static final StoredSettings PLACE = new StoredSettings(null);
    private static final Bytes KEY = StorageKeys.prefix(0).concat(Bytes.utf8("u"));

    private record Copy(Optional<Bytes> row, Roles roles, long readMicros) {}

    private volatile Copy copy = new Copy(Optional.empty(), Roles.INITIAL, Long.MIN_VALUE);

    private volatile boolean wasRead;

    /// Fails if the node has never read the row and cannot now. Without the row, every name would
    /// log in as the first superuser.
    public Roles forLogin(Database database, List<Keyspace> keyspaces) {
        var _ = newest(database, keyspaces);
        if (wasRead) return copy.roles();
        Bytes row = database.store().get(PLACE.keyspace(), KEY, Consistency.EVENTUAL);
        return wasRead ? copy.roles() : rememberRead(Optional.ofNullable(row), database);
    }

    public Roles recent(Database database) {
        Copy known = copy;
        return Trust.ROLES.covers(known.readMicros(), database.unixMicros())
                ? known.roles()
                : newest(database);
    }

    /// The next use reads the row.
    public void expire() {
        Copy known = copy;
        copy = new Copy(known.row(), known.roles(), Long.MIN_VALUE);
    }

    public Roles newest(Database database) {
        database.waitLimit().requireThread();
        return newest(database, database.store().keyspacesAtHand());
    }

    /// If no replica answers, the node goes on with the copy that it has.
    public Roles newest(Database database, List<Keyspace> keyspaces) {
        Copy before = copy;
        boolean[] isStale = {false};
        Optional<Bytes> row;
        try {
            row =
                    Optional.ofNullable(
                            PLACE.existsIn(keyspaces)
                                    ? database.store()
                                            .getNewestAtHand(
                                                    PLACE.keyspace(), KEY, () -> isStale[0] = true)
                                    : null);
        } catch (KvException _) {
            return remember(copy.row(), database);
        }
        // A replica that has not caught up must not make the node forget its roles.
        if (row.isEmpty() && isStale[0]) row = before.row();
        // A change through this node may have overtaken the read.
        return rememberRead(copy.roles().equals(before.roles()) ? row : copy.row(), database);
    }

    /// As a part of the transaction. Call [#newest] after its commit.
    public void changeIn(SqlTransaction session, UnaryOperator<Roles> edit) {
        KvDatabase store = session.database().store();
        if (!PLACE.existsIn(store.keyspacesAtHand())) PLACE.create(store);
        KvTransaction transaction = session.storeForOtherWrites();
        Bytes old = transaction.lock(PLACE.keyspace(), KEY, KvTransaction.LockMode.EXCLUSIVE);
        Roles before = RoleCodec.decodeAll(Optional.ofNullable(old));
        Roles after = edit.apply(before);
        Optional<String> problem = RoleLimits.problem(before, after);
        if (problem.isPresent())
            throw new SqlException(SqlState.CONFIGURATION_LIMIT_EXCEEDED, problem.get());
        transaction.put(
                PLACE.keyspace(),
                KEY,
                ReleasedRoles.toStore(after, store.allows(Feature.TAGGED_FIELDS)));
    }

    /// Rewrites the row if this node has read it in an outdated form.
    public void upgrade(Database any) {
        if (ReleasedRoles.upgraded(copy.row(), any::allows).isEmpty()) return;
        any.runSeparately(transaction -> {
            Bytes old = transaction.lock(PLACE.keyspace(), KEY, KvTransaction.LockMode.EXCLUSIVE);
            ReleasedRoles.upgraded(Optional.ofNullable(old), any::allows)
                    .ifPresent(row -> transaction.put(PLACE.keyspace(), KEY, row));
        });
        var _ = newest(any);
    }

    private Roles rememberRead(Optional<Bytes> row, Database database) {
        Roles roles = remember(row, database);
        wasRead = true;
        return roles;
    }

    private Roles remember(Optional<Bytes> row, Database database) {
        Copy known = copy;
        Roles roles = row.equals(known.row()) ? known.roles() : RoleCodec.decodeAll(row);
        copy = new Copy(row, roles, database.unixMicros());
        return roles;
    }
}
