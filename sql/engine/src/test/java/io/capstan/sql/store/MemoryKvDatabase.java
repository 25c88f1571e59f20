package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.format.Feature;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.AlterRules;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Isolation;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.notification.Inbox;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.Spliterators;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// The port in memory, with versioned rows and locks that block. Any number of threads and sessions
/// can share it; its monitor guards all state, also that of its transactions.
public final class MemoryKvDatabase implements KvDatabase {
    record Address(String keyspace, Bytes key) {}

    record Version(long time, @Nullable Bytes value, @Nullable Version older) {}

    private record Content(Keyspace keyspace, NavigableMap<Bytes, Version> rows) {}

    private static final Version NEVER_WRITTEN = new Version(0, null, null);

    final MemoryLocks locks = new MemoryLocks(this);
    private int clusterVersion = Integer.MAX_VALUE;
    private int lowestVersion = Integer.MAX_VALUE;
    private final MemoryShards shards = new MemoryShards(this);
    private final MemoryConversions conversions = new MemoryConversions(this);
    private final Map<String, Content> keyspaces = new TreeMap<>();
    private final Map<String, TablePolicy> policies = new TreeMap<>();
    private final Deque<Runnable> beforeCommits = new ArrayDeque<>();
    private volatile boolean replicasAnswer = true;
    private boolean hasLeader = true;
    private boolean isBehind;
    private final Deque<Runnable> beforePinnedChanges = new ArrayDeque<>();
    long time;
    final NavigableMap<Long, Long> timeByUnixMillis = new TreeMap<>();
    final Map<Long, Long> exported = new ConcurrentHashMap<>();
    final MemoryNotifications notifications = new MemoryNotifications();
    long roundTrips;
    public long uncheckedReads;
    long rowsRead;
    private long programsRun;
    private long joinsRun;
    private boolean scansInParts;
    private @Nullable Randomness cuts;
    public volatile CommitProtocol lastCommitProtocol = CommitProtocol.TWO_PHASE;
    int maxRows = KvTransaction.MAX_ROWS;

    /// The number of reads, locks and writing commits so far.
    public synchronized long roundTrips() {
        return roundTrips;
    }

    /// How many rows and index entries transactions have asked for by key, or had scans examine.
    public synchronized long rowsRead() {
        return rowsRead;
    }

    /// How many parts of scans a program has answered.
    public synchronized long programsRun() {
        return programsRun;
    }

    /// How many of these programs had joins.
    public synchronized long joinsRun() {
        return joinsRun;
    }

    /// From now on, transactions read ordered keyspaces as they would at shards: with programs,
    /// backwards too, and many ranges at once.
    public synchronized void scanInParts() {
        scansInParts = true;
        cuts = null;
    }

    /// The same with first pages and parts that mostly end after a few rows, as at the end of a
    /// shard. So small tables take the paths of large ones.
    public synchronized void scanInSmallParts(long seed) {
        scansInParts = true;
        cuts = new Randomness(seed);
    }

    synchronized boolean scansAtShards(String keyspace) {
        return scansInParts && content(keyspace).keyspace().ordered();
    }

    KvScan shortened(KvScan scan) {
        return cuts == null || scan.continuation() != null || cuts.chance(0.2)
                ? scan
                : new KvScan(scan.keyspace(), scan.from(), scan.to(), 1, null);
    }

    public synchronized void limitTransactionsTo(int rows) {
        maxRows = rows;
    }

    /// Forgets all locks, as a change of leader does.
    public synchronized void loseLocks() {
        locks.clear();
    }

    public synchronized boolean hasWaiters() {
        return locks.hasWaiters();
    }

    /// Runs the action, which may throw, at the start of the next commit that writes.
    public synchronized void beforeNextCommit(Runnable action) {
        beforeCommits.add(action);
    }

    @Override
    public synchronized KvTransaction begin(
            Isolation isolation, boolean readOnly, @Nullable Consistency level, WaitLimit limit) {
        return new MemoryTransaction(this, isolation, readOnly, limit);
    }

    @Override
    public synchronized String createKeyspace(
            String name,
            Map<String, String> options,
            Placement placement,
            Optional<PartitionLayout> directory) {
        Invariant.check(RequestLimits.nameRefusal(name).isEmpty(), "invalid name %s", name);
        TablePolicy policy = ((PolicyCheck.Accepted) DirectoryOptions.parse(options)).policy();
        if (!keyspaces.containsKey(name)) {
            policies.put(name, policy);
            shards.placements.put(name, placement);
        }
        keyspaces.putIfAbsent(name, new Content(Keyspace.of(name, policy), new TreeMap<>()));
        return placement.isNone() ? "" : shards.placementLines(name);
    }

    @Override
    public KvSubscription subscribe(String keyspace, Inbox inbox, WaitLimit limit) {
        return notifications.subscribe(keyspace, inbox);
    }

    @Override
    public MemoryShards shards() {
        return shards;
    }

    @Override
    public boolean isKnownToAllow(Feature feature) {
        return feature.since() <= clusterVersion;
    }

    @Override
    public void require(Feature feature, String what) {
        if (feature == Feature.SQL_CELLS) throw noCells();
        if (feature.since() > clusterVersion)
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED, what + " needs a newer cluster version");
    }

    @Override
    public boolean wasFoundedWith(Feature feature) {
        return feature.since() <= lowestVersion;
    }

    public void setClusterVersion(int version) {
        lowestVersion = Math.min(lowestVersion, version);
        clusterVersion = version;
    }

    @Override
    public ProtocolRegistry protocols() {
        return ProtocolRegistry.BUILT_IN;
    }

    @Override
    public int systemVoters() {
        return 3;
    }

    @Override
    public synchronized TablePolicy policy(String keyspace) {
        return Objects.requireNonNull(policies.get(keyspace));
    }

    @Override
    public synchronized void alterKeyspace(
            String name, Map<String, String> options, WaitLimit limit) {
        policies.put(name, AlterRules.apply(policy(name), options).orElseThrow());
    }

    @Override
    public synchronized void dropKeyspace(String name) {
        keyspaces.remove(name);
    }

    /// Runs the action, which may throw, before the next delete, drop or rename of a pinned
    /// keyspace.
    public synchronized void beforeNextPinnedChange(Runnable action) {
        beforePinnedChanges.add(action);
    }

    @Override
    public synchronized Optional<PinnedKeyspace> pin(String name) {
        return Optional.ofNullable(keyspaces.get(name)).map(content -> new Pinned(name, content));
    }

    private final class Pinned implements PinnedKeyspace {
        private final String name;
        private final Content content;

        Pinned(String name, Content content) {
            this.name = name;
            this.content = content;
        }

        @Override
        public @Nullable Bytes get(Bytes key) {
            return asOf(content.rows().get(key), time).value();
        }

        @Override
        public void delete(Bytes key) {
            if (!beginChange()) throw new KvException(KvException.Kind.SERIALIZATION, "gone");
            MemoryKvDatabase.this.delete(name, key, null);
        }

        @Override
        public void drop() {
            if (beginChange()) dropKeyspace(name);
        }

        @Override
        @SuppressWarnings("ReferenceEquality")
        public Optional<String> presentName() {
            return keyspaces.keySet().stream()
                    .filter(each ->
                            Objects.requireNonNull(keyspaces.get(each)).rows() == content.rows())
                    .findFirst();
        }

        @Override
        public void requireRenamable() {}

        @Override
        public boolean rename(String newName) {
            if (!beginChange()) return true;
            if (keyspaces.containsKey(newName)) return false;
            for (String old : List.copyOf(keyspaces.keySet())) {
                if (!(old + ".").startsWith(name + ".")) continue;
                String moved = newName + old.substring(name.length());
                policies.put(moved, policy(old));
                var rows = Objects.requireNonNull(keyspaces.remove(old)).rows();
                keyspaces.put(moved, new Content(Keyspace.of(moved, policy(moved)), rows));
            }
            return true;
        }

        /// Returns whether the name still means this keyspace.
        @SuppressWarnings("ReferenceEquality")
        private boolean beginChange() {
            if (!beforePinnedChanges.isEmpty()) beforePinnedChanges.removeFirst().run();
            return keyspaces.get(name) == content;
        }
    }

    @Override
    public synchronized List<Keyspace> keyspaces() {
        return keyspaces.values().stream().map(Content::keyspace).toList();
    }

    @Override
    public List<Keyspace> keyspacesAtHand() {
        return keyspaces();
    }

    @Override
    public synchronized @Nullable Bytes get(
            String keyspace, Bytes key, @Nullable Consistency level) {
        if (!replicasAnswer) throw new KvException(KvException.Kind.UNAVAILABLE, "no replica");
        roundTrips++;
        return read(new Address(keyspace, key), time).value();
    }

    /// Affects only reads of one key outside transactions.
    public void setReplicasAnswer(boolean answer) {
        replicasAnswer = answer;
    }

    @Override
    public synchronized RowAtHand getRowAtHand(String keyspace, Bytes key) {
        var _ = get(keyspace, key, null);
        Version row = read(new Address(keyspace, key), time);
        if (isBehind) row = Objects.requireNonNullElse(row.older(), NEVER_WRITTEN);
        return new RowAtHand(row.value(), row.value() == null ? 0 : row.time(), !hasLeader);
    }

    /// From now on, [#getRowAtHand] meets no leader. Its replica may lack each row's last write.
    public synchronized void loseLeaders(boolean replicaIsBehind) {
        hasLeader = false;
        isBehind = replicaIsBehind;
    }

    @Override
    public synchronized KvPage scan(KvScan scan, @Nullable Consistency level) {
        roundTrips++;
        return page(scan, time);
    }

    @Override
    public synchronized void put(
            String keyspace, Bytes key, Bytes value, @Nullable Consistency level) {
        write(new Address(keyspace, key), value, ++time);
    }

    @Override
    public synchronized void delete(String keyspace, Bytes key, @Nullable Consistency level) {
        write(new Address(keyspace, key), null, ++time);
    }

    /// Writes as late as it may.
    @Override
    public MemoryConversions conversions() {
        return conversions;
    }

    @Override
    public KvIngest ingest(String keyspace, WaitLimit limit) {
        Map<Bytes, Bytes> pending = new TreeMap<>();
        return new KvIngest() {
            @Override
            public void put(Bytes key, Bytes value) {
                Invariant.check(pending.put(key, value) == null, "%s is loaded twice", key);
            }

            @Override
            public void delete(Bytes key) {
                MemoryKvDatabase.this.delete(keyspace, key, null);
            }

            @Override
            public void flush() {
                pending.forEach(
                        (key, value) -> MemoryKvDatabase.this.put(keyspace, key, value, null));
                pending.clear();
            }
        };
    }

    @Override
    public synchronized boolean compareAndSet(
            String keyspace, Bytes key, @Nullable Bytes expected, @Nullable Bytes value) {
        runCommitHook();
        if (!Objects.equals(get(keyspace, key, null), expected)) return false;
        write(new Address(keyspace, key), value, ++time);
        return true;
    }

    @Override
    public @Nullable Bytes getAndUpdate(
            String keyspace,
            Bytes key,
            Function<@Nullable Bytes, @Nullable Bytes> change,
            WaitLimit limit) {
        KvTransaction transaction = begin(Isolation.READ_COMMITTED, false, null, limit);
        Bytes before = transaction.lock(keyspace, key, KvTransaction.LockMode.EXCLUSIVE);
        Bytes after = change.apply(before);
        if (after != null) transaction.put(keyspace, key, after);
        transaction.commit();
        return before;
    }

    void runCommitHook() {
        if (!beforeCommits.isEmpty()) beforeCommits.removeFirst().run();
    }

    Version read(Address address, long at) {
        return asOf(content(address.keyspace()).rows().get(address.key()), at);
    }

    void write(Address address, @Nullable Bytes value, long at) {
        content(address.keyspace())
                .rows()
                .compute(address.key(), (_, older) -> new Version(at, value, older));
    }

    KvPage page(KvScan scan, long at) {
        List<KvPage.Entry> entries = new ArrayList<>();
        for (var row : range(content(scan.keyspace()).rows(), scan, null).entrySet()) {
            Bytes value = asOf(row.getValue(), at).value();
            if (value == null) continue;
            if (entries.size() == scan.limit()) return new KvPage(entries, row.getKey());
            entries.add(new KvPage.Entry(row.getKey(), value));
        }
        return new KvPage(entries, null);
    }

    TransactionResult.PartRead part(String keyspace, RowsToRead.Part part, long at) {
        var rows =
                new MemoryPart(
                        part,
                        cuts == null ? Integer.MAX_VALUE : 1 << cuts.below(9),
                        range -> rowsIn(keyspace, range, part.backward(), at));
        TransactionResult.PartRead answer = rows.read();
        rowsRead += rows.examined();
        if (answer.output().isEmpty()) return answer;
        programsRun++;
        int version = part.program().at(1);
        if (version == 2) joinsRun++;
        return answer;
    }

    private Iterator<KvPage.Entry> rowsIn(
            String keyspace, KeyRange keys, boolean backward, long at) {
        var stored =
                range(
                        content(keyspace).rows(),
                        new KvScan(keyspace, keys.from(), keys.until(), 1, null),
                        null);
        // The stream of a sub-map would first count its rows.
        var rows = (backward ? stored.reversed() : stored).entrySet().iterator();
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(rows, 0), false)
                .<KvPage.Entry>mapMulti((row, live) -> {
                    Bytes value = asOf(row.getValue(), at).value();
                    if (value != null) live.accept(new KvPage.Entry(row.getKey(), value));
                })
                .iterator();
    }

    /// The rows from the start of the scan's page to `end`, or to the end of the scan.
    static <V> SortedMap<Bytes, V> range(
            NavigableMap<Bytes, V> rows, KvScan scan, @Nullable Bytes end) {
        Bytes from = Objects.requireNonNullElse(scan.continuation(), scan.from());
        Bytes to = Objects.requireNonNullElse(end, scan.to());
        return to.isEmpty() ? rows.tailMap(from) : rows.subMap(from, to);
    }

    private static Version asOf(@Nullable Version newest, long at) {
        Version version = newest;
        while (version != null && version.time() > at) version = version.older();
        return version == null ? NEVER_WRITTEN : version;
    }

    private Content content(String keyspace) {
        Content content = keyspaces.get(keyspace);
        if (content == null)
            throw new KvException(KvException.Kind.UNAVAILABLE, "there is no keyspace " + keyspace);
        return content;
    }

    @Override
    public KvCells cells(String main, WaitLimit limit) {
        throw noCells();
    }

    private static KvException noCells() {
        return new KvException(KvException.Kind.UNSUPPORTED, "this store keeps whole rows");
    }
}
