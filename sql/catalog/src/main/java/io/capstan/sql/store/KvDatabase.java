package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.notification.Inbox;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The store as one session sees it. Every method can throw [KvException].
///
/// A session can have several transactions open. A snapshot includes every commit that was
/// acknowledged through this object before the snapshot was taken. Where `level` is null, the
/// keyspace's default applies.
public interface KvDatabase {
    /// Starts a transaction, without a round trip.
    KvTransaction begin(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit);

    /// Creates the keyspace unless it exists, waits until it is usable, and returns the lines of
    /// its short card that depend on the cluster, each after a newline. The options are those of a
    /// table policy. Not transactional.
    String createKeyspace(
            String name,
            Map<String, String> options,
            Placement placement,
            Optional<PartitionLayout> directory);

    default String createKeyspace(String name, Map<String, String> options) {
        return createKeyspace(name, options, Placement.NONE, Optional.empty());
    }

    /// Fails with `UNSUPPORTED` unless the cluster uses the feature. `what` names it for people.
    void require(Feature feature, String what);

    /// Whether [#require] passes. It fails if the cluster cannot be asked.
    default boolean allows(Feature feature) {
        try {
            require(feature, "this SQL object");
            return true;
        } catch (KvException refused) {
            if (refused.kind() != KvException.Kind.UNSUPPORTED) throw refused;
            return false;
        } catch (SqlException refused) {
            if (refused.state() != SqlState.FEATURE_NOT_SUPPORTED) throw refused;
            return false;
        }
    }

    /// Never waits. It is true once [#require] has passed.
    boolean isKnownToAllow(Feature feature);

    /// Whether the cluster began with a version that has the feature; false for any cluster that
    /// began below version 16. It needs no majority.
    boolean wasFoundedWith(Feature feature);

    /// The protocols that keyspaces can have.
    ProtocolRegistry protocols();

    /// The keyspace's present policy.
    TablePolicy policy(String keyspace);

    /// The same as the node's statements use it, which needs no majority.
    default TablePolicy policyAtHand(String keyspace) {
        return policy(keyspace);
    }

    /// The voters of the cluster's system group, for guarantee cards.
    int systemVoters();

    /// Changes options of the keyspace's policy, and waits until the new policy holds. Not
    /// transactional: the change continues if the wait ends.
    void alterKeyspace(String name, Map<String, String> options, WaitLimit limit);

    /// Removes the keyspace with its rows, if it exists. Not transactional.
    void dropKeyspace(String name);

    /// Waits a few seconds at most until the continuous backups have all changes so far.
    default void awaitBackups(WaitLimit limit) {}

    /// The keyspace that has this name now, if any. Later calls of the other methods no longer use
    /// an earlier one.
    Optional<PinnedKeyspace> pin(String name);

    /// Returns a test of whether the node has since found another keyspace under this name. The
    /// test never waits, and is true before anything of that keyspace is read.
    default BooleanSupplier watchName(String keyspace) {
        return () -> false;
    }

    /// All keyspaces that users may access, as they are now.
    List<Keyspace> keyspaces();

    /// The same, or an earlier state if no leader answers at once. That is enough to show a
    /// keyspace or to use it, but not to conclude that one does not exist.
    List<Keyspace> keyspacesAtHand();

    KvShards shards();

    default KvReplicas replicas() {
        return KvReplicas.NONE;
    }

    default KvSides sides() {
        return KvSides.NONE;
    }

    /// False where a write to this keyspace with isolation is only tentative.
    default boolean commitsForGood(String keyspace) {
        return true;
    }

    KvConversions conversions();

    /// Reads a row outside transactions; null if it is absent.
    @Nullable Bytes get(String keyspace, Bytes key, @Nullable Consistency level);

    /// Reads the newest value, or that of any replica if no leader answers at once. Fails with
    /// `UNAVAILABLE` within seconds if no replica does.
    default @Nullable Bytes getNewestAtHand(String keyspace, Bytes key) {
        return getRowAtHand(keyspace, key).value();
    }

    /// One row, as new as it could be had.
    ///
    /// @param value null if the row is absent
    /// @param version grows with each write of the row; 0 if it is absent
    /// @param isStale whether the value is only that of any replica
    record RowAtHand(@Nullable Bytes value, long version, boolean isStale) {}

    /// Like [#getNewestAtHand], and tells how new the value is.
    RowAtHand getRowAtHand(String keyspace, Bytes key);

    KvPage scan(KvScan scan, @Nullable Consistency level);

    /// [#get] for a user's statement.
    default @Nullable Bytes getAt(String keyspace, Bytes key, ReadLevel level) {
        return get(keyspace, key, level.first());
    }

    default KvPage scanAt(KvScan scan, ReadLevel level) {
        return scan(scan, level.first());
    }

    void put(String keyspace, Bytes key, Bytes value, @Nullable Consistency level);

    void delete(String keyspace, Bytes key, @Nullable Consistency level);

    /// Gives the inbox every [NotificationBatch] that commits in the keyspace after this call, in
    /// the order of their timestamps, and perhaps some earlier ones.
    KvSubscription subscribe(String keyspace, Inbox inbox, WaitLimit limit);

    /// Starts a load. Where replicas have no leader, all of them get each row.
    KvIngest ingest(String keyspace, WaitLimit limit);

    /// The same for a keyspace with isolation. No row is written with a time after `expiry`.
    default KvIngest ingest(String keyspace, WaitLimit limit, HybridTime expiry) {
        throw new KvException(KvException.Kind.UNSUPPORTED, "this store's loads cannot expire");
    }

    /// Writes `value` if the row has the value `expected`, and returns whether it did. Null stands
    /// for an absent row, so this is also put-if-absent and a conditional delete.
    boolean compareAndSet(
            String keyspace, Bytes key, @Nullable Bytes expected, @Nullable Bytes value);

    /// Changes one row of a transactional keyspace atomically, and returns its value before. The
    /// changes of several sessions may share a commit. So `change` may run on another thread and
    /// more than once, and must not throw. It may return null only to leave a row absent.
    @Nullable Bytes getAndUpdate(
            String keyspace,
            Bytes key,
            Function<@Nullable Bytes, @Nullable Bytes> change,
            WaitLimit limit);

    /// `main` is the keyspace of the database's catalog. No round trip.
    KvCells cells(String main, WaitLimit limit);

    /// Whether a lease of the node says that this version of the catalog is the newest. No round
    /// trip.
    default boolean isLeased(String keyspace, long catalogVersion) {
        return false;
    }

    /// Sends a read of `main` or of a hashed table, which also verifies the catalog in `main`. Null
    /// if only a transaction can make it.
    default @Nullable KvDirectRead readDirectly(
            String main,
            String keyspace,
            long catalogVersion,
            KvDirectRead.Request request,
            WaitLimit limit) {
        return null;
    }
}
