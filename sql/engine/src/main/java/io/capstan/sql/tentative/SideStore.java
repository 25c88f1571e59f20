package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.notification.Inbox;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvConversions;
import io.capstan.sql.store.KvDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.KvShards.Shard;
import io.capstan.sql.store.KvSides;
import io.capstan.sql.store.KvSubscription;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.PinnedKeyspace;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.WaitLimit;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The store as a session of a side sees it: the database at the base, and over that the side's own
/// commits. Tables without isolation pass through, since they need no majority anyway.
///
/// Invariant: nothing changes a table with isolation but a [SideTransaction]. That has a record,
/// unless the table lies in one of the [side's own keyspaces][Journal#ownKeyspaces].
public final class SideStore implements KvDatabase {
    /// The session, as its transactions see it.
    public interface Recorder {
        /// The running statement has met a key that the side has changed.
        void read(Bytes key);

        /// The transaction has locked such a key.
        void locked(Bytes key);

        /// Whether the transaction has begun to commit, and could have changed rows.
        boolean commitsWrites();

        /// The record of the transaction that is committing. Throws if there can be none.
        TentativeTransaction record(Collection<Bytes> writtenKeys);
    }

    private final KvDatabase cluster;
    private final OpenSides.Episode episode;
    private final Recorder recorder;
    private final WaitLimit sessionLimit;

    public SideStore(
            KvDatabase cluster,
            OpenSides.Episode episode,
            Recorder recorder,
            WaitLimit sessionLimit) {
        this.cluster = cluster;
        this.episode = episode;
        this.recorder = recorder;
        this.sessionLimit = sessionLimit;
    }

    public static KvException refusal(String what) {
        return new KvException(
                KvException.Kind.UNAVAILABLE,
                "this side has no majority and commits only tentatively, so " + what);
    }

    /// `what` completes "… must wait until the majority is back".
    public static KvException mustWait(String what) {
        return refusal(what + " must wait until the majority is back");
    }

    @Override
    public KvTransaction begin(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit) {
        KvTransaction journal = cluster.begin(isolation, readOnly, null, limit);
        var rows =
                new SideRows(episode, () -> beginAtBase(cluster, episode.base(), limit), recorder);
        // Another node of the region may have acknowledged the last commit.
        journal.freshness().cover(rows::changingKeyspaces);
        journal.freshness().allowRestart(false);
        return new SideTransaction(
                journal,
                rows,
                recorder,
                keyspace -> cluster.policyAtHand(keyspace).partitioning() == Partitioning.RANGE);
    }

    /// Any replica can answer its reads.
    public static KvTransaction beginAtBase(KvDatabase cluster, HybridTime base, WaitLimit limit) {
        KvTransaction reader =
                cluster.begin(Isolation.SNAPSHOT, true, KvReplicas.FOLLOWER_LEVEL, limit);
        reader.useSnapshot(base.value());
        return reader;
    }

    @Override
    public boolean commitsForGood(String keyspace) {
        return episode.ownKeyspaces().contains(keyspace);
    }

    private boolean isInView(String keyspace) {
        return episode.journal().covers(keyspace) && hasTransactions(keyspace);
    }

    private boolean hasTransactions(String keyspace) {
        return cluster.policyAtHand(keyspace).has(Trait.TRANSACTIONS);
    }

    private <T extends @Nullable Object> T read(Function<KvTransaction, T> read) {
        KvTransaction reader = begin(Isolation.READ_COMMITTED, true, null, sessionLimit);
        try {
            return read.apply(reader);
        } finally {
            reader.rollback();
        }
    }

    @Override
    public @Nullable Bytes get(String keyspace, Bytes key, @Nullable Consistency level) {
        return getAt(keyspace, key, ReadLevel.of(level));
    }

    @Override
    public @Nullable Bytes getAt(String keyspace, Bytes key, ReadLevel level) {
        return isInView(keyspace)
                ? this.<@Nullable Bytes>read(reader -> reader.get(keyspace, key))
                : cluster.getAt(keyspace, key, level);
    }

    @Override
    public KvPage scan(KvScan scan, @Nullable Consistency level) {
        return scanAt(scan, ReadLevel.of(level));
    }

    @Override
    public KvPage scanAt(KvScan scan, ReadLevel level) {
        return isInView(scan.keyspace())
                ? read(reader -> reader.scan(scan))
                : cluster.scanAt(scan, level);
    }

    @Override
    public RowAtHand getRowAtHand(String keyspace, Bytes key) {
        return cluster.getRowAtHand(keyspace, key);
    }

    private KvDatabase forWriteTo(String keyspace) {
        if (hasTransactions(keyspace)) throw mustWait("this write");
        return cluster;
    }

    @Override
    public void put(String keyspace, Bytes key, Bytes value, @Nullable Consistency level) {
        forWriteTo(keyspace).put(keyspace, key, value, level);
    }

    @Override
    public void delete(String keyspace, Bytes key, @Nullable Consistency level) {
        forWriteTo(keyspace).delete(keyspace, key, level);
    }

    @Override
    public boolean compareAndSet(
            String keyspace, Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        return forWriteTo(keyspace).compareAndSet(keyspace, key, expected, value);
    }

    @Override
    public KvCells cells(String main, WaitLimit limit) {
        return cluster.cells(main, limit);
    }

    @Override
    public void require(Feature feature, String what) {
        cluster.require(feature, what);
    }

    @Override
    public boolean isKnownToAllow(Feature feature) {
        return cluster.isKnownToAllow(feature);
    }

    @Override
    public boolean wasFoundedWith(Feature feature) {
        return cluster.wasFoundedWith(feature);
    }

    @Override
    public ProtocolRegistry protocols() {
        return cluster.protocols();
    }

    @Override
    public TablePolicy policy(String keyspace) {
        return cluster.policyAtHand(keyspace);
    }

    @Override
    public List<Keyspace> keyspaces() {
        return cluster.keyspacesAtHand();
    }

    @Override
    public List<Keyspace> keyspacesAtHand() {
        return cluster.keyspacesAtHand();
    }

    @Override
    public KvSides sides() {
        return cluster.sides();
    }

    @Override
    public KvShards shards() {
        return new KvShards() {
            @Override
            public List<Shard> list(String keyspace) {
                return cluster.shards().listAtHand(keyspace);
            }

            @Override
            public OptionalLong bytes(String keyspace, List<KeyRange> ranges) {
                return cluster.shards().bytes(keyspace, ranges);
            }

            @Override
            public boolean allReplicasAnswer(String keyspace) {
                return cluster.shards().allReplicasAnswer(keyspace);
            }

            @Override
            public void split(String keyspace, Bytes key, WaitLimit limit) {
                throw needsCatalog();
            }

            @Override
            public Placement placement(String keyspace) {
                throw needsCatalog();
            }

            @Override
            public void place(String keyspace, SortedMap<String, String> options) {
                throw needsCatalog();
            }

            @Override
            public String placementLines(String keyspace) {
                throw needsCatalog();
            }

            @Override
            public boolean hasPlacedPartitions(String keyspace) {
                throw needsCatalog();
            }
        };
    }

    private static KvException needsCatalog() {
        return mustWait("this use of the cluster's catalog");
    }

    @Override
    public String createKeyspace(
            String name,
            Map<String, String> options,
            Placement placement,
            Optional<PartitionLayout> directory) {
        throw needsCatalog();
    }

    @Override
    public int systemVoters() {
        throw needsCatalog();
    }

    @Override
    public void alterKeyspace(String name, Map<String, String> options, WaitLimit limit) {
        throw needsCatalog();
    }

    @Override
    public void dropKeyspace(String name) {
        throw needsCatalog();
    }

    @Override
    public Optional<PinnedKeyspace> pin(String name) {
        throw needsCatalog();
    }

    @Override
    public KvConversions conversions() {
        throw needsCatalog();
    }

    @Override
    public KvSubscription subscribe(String keyspace, Inbox inbox, WaitLimit limit) {
        throw mustWait("LISTEN");
    }

    @Override
    public KvIngest ingest(String keyspace, WaitLimit limit) {
        throw mustWait("a load");
    }

    @Override
    public @Nullable Bytes getAndUpdate(
            String keyspace,
            Bytes key,
            Function<@Nullable Bytes, @Nullable Bytes> change,
            WaitLimit limit) {
        throw mustWait("setval and txid_current");
    }
}
