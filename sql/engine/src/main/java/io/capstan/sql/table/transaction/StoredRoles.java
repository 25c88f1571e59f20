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
import io.capstan.sql.store.KvDatabase.RowAtHand;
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
///
/// Invariant: a replica that has not caught up never takes that copy back to an older row.
public final class StoredRoles {
    private static final StoredSettings PLACE = new StoredSettings(null);
    private static final Bytes KEY = StorageKeys.prefix(0).concat(Bytes.utf8("u"));

    private static final RowAtHand NO_NEWS = new RowAtHand(null, 0, true);

    /// @param version that of the row; negative before the first read
    private record Copy(Optional<Bytes> row, long version, Roles roles, long readMicros) {
        Copy readAt(long micros) {
            return new Copy(row, version, roles, micros);
        }
    }

    private final SequenceBlocks.Mutex mutex;
    private volatile Copy copy = new Copy(Optional.empty(), -1, Roles.INITIAL, Long.MIN_VALUE);

    public StoredRoles(SequenceBlocks.Mutex mutex) {
        this.mutex = mutex;
    }

    /// Fails if the node has never read the row and cannot now. Without the row, every name would
    /// log in as the first superuser.
    public Roles forLogin(Database database, List<Keyspace> keyspaces) {
        var _ = newest(database, keyspaces);
        Copy before = copy;
        if (before.version() >= 0) return before.roles();
        Bytes row = database.store().get(PLACE.keyspace(), KEY, Consistency.EVENTUAL);
        return remember(new RowAtHand(row, 0, true), before, database);
    }

    public Roles recent(Database database) {
        Copy known = copy;
        return Trust.ROLES.covers(known.readMicros(), database.unixMicros())
                ? known.roles()
                : newest(database);
    }

    /// The next use reads the row.
    public void expire() {
        var _ = update(known -> known.readAt(Long.MIN_VALUE));
    }

    public Roles newest(Database database) {
        database.waitLimit().requireThread();
        return newest(database, database.store().keyspacesAtHand());
    }

    /// If no replica answers, the node goes on with the copy that it has.
    public Roles newest(Database database, List<Keyspace> keyspaces) {
        Copy before = copy;
        try {
            // The list of keyspaces can be stale too.
            RowAtHand read =
                    PLACE.existsIn(keyspaces)
                            ? database.store().getRowAtHand(PLACE.keyspace(), KEY)
                            : NO_NEWS;
            return remember(read, before, database);
        } catch (KvException _) {
            long nowMicros = database.unixMicros();
            return update(known -> known.readAt(nowMicros));
        }
    }

    /// As the leaders have them. Fails with `UNAVAILABLE` if they do not answer.
    public Roles confirmed(Database database) {
        Copy before = copy;
        if (!PLACE.existsIn(database.store().keyspaces())) return before.roles();
        RowAtHand read = database.store().getRowAtHand(PLACE.keyspace(), KEY);
        if (read.isStale())
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    "this node reaches no leader of the roles, and may lack a new one; retry");
        return remember(read, before, database);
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

    private Roles update(UnaryOperator<Copy> change) {
        return mutex.exclusively(() -> {
            copy = change.apply(copy);
            return copy.roles();
        });
    }

    /// Only a leader can take the copy back, as after a restore, and only if no other read has
    /// overtaken this one. `before` is the copy at the start of the read.
    private Roles remember(RowAtHand read, Copy before, Database database) {
        long nowMicros = database.unixMicros();
        Optional<Bytes> row = Optional.ofNullable(read.value());
        return update(known -> {
            boolean isCurrent = !read.isStale() && known.version() == before.version();
            if (!isCurrent && read.version() <= known.version()) return known.readAt(nowMicros);
            Roles roles = row.equals(known.row()) ? known.roles() : RoleCodec.decodeAll(row);
            return new Copy(row, Math.max(read.version(), known.version()), roles, nowMicros);
        });
    }
}
