package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.ClusterCatalog;
import io.capstan.client.net.ClusterJobs;
import io.capstan.client.net.ClusterPlacements;
import io.capstan.client.net.Directories;
import io.capstan.client.net.ManySplits;
import io.capstan.client.net.ShardBounds;
import io.capstan.client.net.StatisticsReader;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Placement;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.placement.ShardRanges;
import io.capstan.sql.cell.CellLayout;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.store.WaitLimit;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// The shards of the cluster's tables, as SQL lists, splits, places and measures them.
record ClusterShards(CapstanClient client, Keyspaces keyspaces, VersionCopies copies)
        implements KvShards {
    /// One request for a size names at most so many ranges; further ones follow in the next.
    private static final int RANGES_PER_REQUEST = 256;

    /// A split fails if another job keeps its shard for longer.
    private static final Duration MAX_WAIT_FOR_OTHER_JOB = Duration.ofSeconds(30);

    /// A load begins after this time, although the balancer is still moving shards.
    private static final Duration MAX_WAIT_FOR_MOVES = Duration.ofSeconds(15);

    /// With fewer a table depends on each of its nodes, which only the balancer may choose.
    private static final int MIN_SCATTERED_REPLICAS = 3;

    private static final Duration BALANCER_REACTION = Duration.ofSeconds(2);
    private static final Duration PROBE_DEADLINE = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    @Override
    public List<Shard> list(String keyspace) {
        return list(keyspace, client.catalog(ReadOptions.DEFAULT));
    }

    @Override
    public List<Shard> listAtHand(String keyspace) {
        return list(keyspace, client.catalog(ReadOptions.at(Consistency.EVENTUAL)));
    }

    private List<Shard> list(String keyspace, ClusterCatalog catalog) {
        return keyspaces.call(() -> {
            TableId table = catalog.table(keyspace).id();
            Map<NodeId, String> names = new TreeMap<>();
            catalog.nodes().forEach(node -> names.put(node.id(), node.name()));
            return catalog.shards().stream()
                    .filter(shard -> shard.table().equals(table))
                    .sorted(Comparator.comparing(shard -> shard.range().from()))
                    .map(shard -> describe(shard, names))
                    .toList();
        });
    }

    private static Shard describe(ShardDescriptor shard, Map<NodeId, String> names) {
        return new Shard(
                shard.shard().toString(),
                shard.range(),
                shard.holders().stream()
                        .map(member -> names.getOrDefault(member.node(), member.node().toString()))
                        .sorted()
                        .toList());
    }

    @Override
    public void split(String keyspace, Bytes key, WaitLimit limit) {
        keyspaces.run(() -> splitOnceFree(client.table(keyspace).id(), key, limit));
        copies.shardsChanged();
    }

    @Override
    public void splitAll(String keyspace, SortedSet<Bytes> keys, WaitLimit limit) {
        if (keyspaces.call(
                () -> new ManySplits(client, client.table(keyspace).id(), limit::check).run(keys)))
            copies.shardsChanged();
    }

    /// Half of `split.size`, as after a split.
    @Override
    public long loadedShardBytes() {
        ClusterSettings settings = ClusterJobs.settings(catalogAtHand());
        return settings.splitting() ? settings.splitBytes() / 2 : 0;
    }

    @Override
    public boolean canScatter(String keyspace) {
        ClusterCatalog catalog = catalogAtHand();
        int replicas = keyspaces.call(() -> keyspaces.table(keyspace)).policy().replicas();
        return ClusterJobs.settings(catalog).balancing()
                && replicas >= MIN_SCATTERED_REPLICAS
                && replicas < catalog.nodesTakingReplicas();
    }

    @Override
    public void scatter(String keyspace, KeyRange storage, Bytes key, WaitLimit limit) {
        splitOff(keyspace, new KeyRange(key, storage.until()), new TreeSet<>(), limit);
        keyspaces.run(() ->
                new LoadShardMoves(client, client.table(keyspace).id(), storage).run(key, limit));
    }

    private ClusterCatalog catalogAtHand() {
        return keyspaces.call(() -> client.catalog(ReadOptions.at(Consistency.EVENTUAL)));
    }

    @Override
    public void spread(String keyspace, KeyRange range, SortedSet<Bytes> keys, WaitLimit limit) {
        splitOff(keyspace, range, keys, limit);
        awaitMoves(limit);
    }

    private void splitOff(String keyspace, KeyRange range, SortedSet<Bytes> keys, WaitLimit limit) {
        SortedSet<Bytes> starts = new TreeSet<>(keys);
        starts.addAll(List.of(range.from(), range.until()));
        try {
            splitAll(keyspace, starts, limit);
        } finally {
            // The next storage may have buckets, whose bounds lie after its first key.
            releaseBounds(
                    keyspace,
                    new KeyRange(range.from(), range.until().concat(Bytes.wrap(new byte[1]))));
        }
    }

    /// Ends once the balancer has been idle for a moment.
    private void awaitMoves(WaitLimit limit) {
        long startNanos = client.runtime().monotonicNanos();
        long busyNanos = startNanos;
        for (long now = startNanos;
                now - busyNanos < BALANCER_REACTION.toNanos()
                        && now - startNanos < MAX_WAIT_FOR_MOVES.toNanos();
                now = client.runtime().monotonicNanos()) {
            limit.check();
            ClusterCatalog catalog = catalogAtHand();
            if (!ClusterJobs.settings(catalog).balancing()) return;
            if (ClusterJobs.all(catalog).stream()
                    .anyMatch(job -> job.automatic() && !job.hasEnded())) busyNanos = now;
            client.runtime().sleep(POLL_INTERVAL);
        }
    }

    @Override
    public void releaseBounds(String keyspace, KeyRange keys) {
        keyspaces.run(() -> new ShardBounds(client).release(client.table(keyspace).id(), keys));
    }

    private void splitOnceFree(TableId table, Bytes key, WaitLimit limit) {
        long untilNanos = client.runtime().monotonicNanos() + MAX_WAIT_FOR_OTHER_JOB.toNanos();
        while (true) {
            limit.check();
            try {
                new ShardBounds(client, _ -> limit.check()).splitAt(table, key);
                return;
            } catch (CapstanException failure) {
                if (hasBound(table, key)) return;
                if (!failure.is(ErrorCode.MEMBER_CHANGE_REFUSED)
                        || client.runtime().monotonicNanos() - untilNanos > 0) throw failure;
            }
            client.runtime().sleep(POLL_INTERVAL);
        }
    }

    private boolean hasBound(TableId table, Bytes key) {
        return client.shards().stream()
                .anyMatch(shard -> shard.table().equals(table) && shard.range().from().equals(key));
    }

    @Override
    public OptionalLong bytes(String keyspace, List<KeyRange> ranges) {
        var statistics = StatisticsReader.of(client);
        long sum = 0;
        try {
            for (int from = 0; from < ranges.size(); from += RANGES_PER_REQUEST) {
                OptionalLong part =
                        statistics.bytes(
                                keyspaces.table(keyspace).id(),
                                ranges.subList(
                                        from, Math.min(ranges.size(), from + RANGES_PER_REQUEST)));
                if (part.isEmpty()) return part;
                sum += part.getAsLong();
            }
            return OptionalLong.of(sum);
        } catch (CapstanException _) {
            // The table may have been replaced by another of its name.
            keyspaces.forget();
            return OptionalLong.empty();
        }
    }

    /// The limits of the database's dropped keyspaces go, or each TRUNCATE would leave one more.
    @Override
    public void copyRateLimits(String from, String to) {
        keyspaces.run(() -> {
            ClusterCatalog catalog = client.catalog(ReadOptions.DEFAULT);
            List<RateLimit> limits = RateLimit.in(catalog.rows(RateLimit.ROWS));
            if (limits.stream().noneMatch(limit -> limit.table().equals(from))) return;
            var jobs = new ClusterJobs(client);
            for (RateLimit limit : limits) {
                if (limit.table().equals(from))
                    jobs.set(new RateLimit(to, limit.user(), limit.perSecond()));
                else if (limit.table().startsWith(Keyspaces.mainOf(from) + ".")
                        && catalog.tables().stream().noneMatch(table -> limit.covers(table.name())))
                    jobs.set(new RateLimit(limit.table(), limit.user(), 0));
            }
        });
    }

    @Override
    public boolean allReplicasAnswer(String keyspace) {
        try {
            Table table = keyspaces.table(keyspace).withReplicas(ReplicaCount.ALL);
            ReadOptions options =
                    ReadOptions.at(CellBatches.weakestLevel(table)).withDeadline(PROBE_DEADLINE);
            ShardRanges.of(table.policy()).stream()
                    .map(shard -> table.getAsync(CellLayout.oldestVersion(shard.from()), options))
                    .toList()
                    .forEach(StepWaiter::join);
            return true;
        } catch (CapstanException | KvException _) {
            return false;
        }
    }

    @Override
    public Placement placement(String keyspace) {
        return keyspaces.call(() ->
                ClusterPlacements.placement(
                        client.catalog(ReadOptions.DEFAULT), client.table(keyspace).id()));
    }

    @Override
    public void place(String keyspace, SortedMap<String, String> options) {
        keyspaces.run(() -> new ClusterPlacements(client).place(keyspace, options));
    }

    @Override
    public String placementLines(String keyspace) {
        return keyspaces.call(() ->
                ClusterPlacements.card(
                                client.catalog(ReadOptions.DEFAULT),
                                client.table(keyspace).entry(),
                                keyspaces.protocols())
                        .shortLines());
    }

    @Override
    public boolean hasPlacedPartitions(String keyspace) {
        return keyspaces.call(() ->
                Directories.find(client.catalog(ReadOptions.DEFAULT), client.table(keyspace).id())
                        .filter(directory -> !directory.entries().isEmpty())
                        .isPresent());
    }

    @Override
    public void clear(String keyspace, KeyRange keys, Guard guard) {
        keyspaces.run(() -> {
            try (Transaction open = client.begin(TransactionOptions.DEFAULT)) {
                client.requireActive(Feature.CLEARED_RANGES, "clearing a range of rows");
                // The shard of the first table decides the commit, and only it can clear.
                open.delete(keyspaces.table(keyspace), keys.from());
                open.clearUntil(keys.until());
                if (open.get(keyspaces.table(guard.keyspace()), guard.key())
                        .map(Row::value)
                        .equals(Optional.of(guard.value()))) open.commit();
            } catch (CapstanException _) {
                // The caller deletes what is left row by row, and hears then what is wrong.
            }
        });
    }
}
