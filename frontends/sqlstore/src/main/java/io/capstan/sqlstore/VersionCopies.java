package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.Position;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// What the SQL sessions of a node know of the [copies of version
/// rows][io.capstan.sql.layout.VersionCopy], and the background task that writes those they have
/// missed. Statements never wait for it.
///
/// All of this is a hint: a transaction reads a copy before it relies on it.
public final class VersionCopies {
    private static final Duration ROUND = Duration.ofMillis(200);

    /// The shards are listed at most so often.
    private static final Duration MIN_LISTING_INTERVAL = Duration.ofSeconds(2);

    /// Without statements they are listed this much later, so that a node knows them when its
    /// region is cut off.
    private static final long IDLE_LISTING_DELAY_NANOS = 3_000_000_000L;

    /// The version rows of a directory table: two places, and those of a table that it is
    /// replacing.
    private static final int MAX_DIRECTORY_ORIGINALS = 4;

    private static final ReadOptions AT_ANY_REPLICA =
            ReadOptions.at(Consistency.EVENTUAL).withDeadline(Duration.ofSeconds(1));

    /// In a large cluster, the pause after a listing is this many times as long as the listing.
    private static final int LISTING_PAUSE_FACTOR = 100;

    /// The limit of that pause, since a listing may also have waited for a silent node.
    private static final Duration MAX_LISTING_INTERVAL = Duration.ofMinutes(1);

    /// With more known copies the node forgets all, and finds those again that it uses.
    private static final int MAX_KNOWN = 65_536;

    /// Further missed copies are noted when they are missed again in a later round.
    private static final int MAX_MISSED = 1_024;

    private record Copy(TableId table, Bytes key) {}

    private record Missed(Table table, Bytes original, Bytes value) {}

    private final CapstanClient client;
    private final boolean enabled;
    private final Map<Copy, Bytes> known = new ConcurrentHashMap<>();
    private final Map<Copy, Missed> missed = new LinkedHashMap<>();
    private final HashedTableCopies hashed = new HashedTableCopies();
    private volatile Map<TableId, ShardStarts> shards = new TreeMap<>();
    private volatile boolean used;
    private volatile boolean stopped;
    private volatile long nextListingNanos;
    private @Nullable Position listedAt;
    private List<String> directories = List.of();

    private VersionCopies(CapstanClient client, boolean enabled) {
        this.client = client;
        this.enabled = enabled;
        nextListingNanos = client.runtime().monotonicNanos();
    }

    public static VersionCopies of(CapstanClient client) {
        return new VersionCopies(client, true);
    }

    /// Only for a simulated cluster in which no node ever writes a copy. It saves schema changes
    /// the request for the lists.
    public static VersionCopies none(CapstanClient client) {
        return new VersionCopies(client, false);
    }

    boolean mayExist() {
        return enabled;
    }

    /// Leases replace the copies of the catalog's version, which every schema change had to delete.
    boolean areMadeOf(Table table, Bytes original, boolean hasLeases) {
        return hasLeases
                ? !original.equals(StorageKeys.CATALOG_VERSION)
                : table.policy().partitioning() == Partitioning.RANGE;
    }

    ShardStarts shardsOf(Table table) {
        if (!used) used = true;
        return shards.getOrDefault(table.id(), ShardStarts.UNSPLIT);
    }

    boolean seemsSplit(TableId table) {
        return shards.containsKey(table);
    }

    /// Lets the next round list the shards.
    void shardsChanged() {
        nextListingNanos = client.runtime().monotonicNanos();
        used = true;
    }

    /// The key of a copy in the shard of `near`. Unless the node knows that it has this value, the
    /// next round sees to that.
    Optional<Bytes> find(Table table, Bytes original, Bytes value, Bytes near) {
        Optional<Bytes> key = shardsOf(table).copyKey(original, near);
        if (key.isEmpty()) return key;
        var copy = new Copy(table.id(), key.get());
        if (Objects.equals(known.get(copy), value)) return key;
        synchronized (missed) {
            if (missed.size() < MAX_MISSED) missed.put(copy, new Missed(table, original, value));
        }
        // Another node has probably written it, and the original may be far away or unavailable.
        return key;
    }

    /// A transaction of this node has committed a change of the original, and deleted its copies.
    void changed(Table table, Bytes original) {
        if (table.policy().partitioning() != Partitioning.HASH) return;
        hashed.follow(table, original);
        long soonNanos = client.runtime().monotonicNanos() + MIN_LISTING_INTERVAL.toNanos();
        if (!seemsSplit(table.id()) && nextListingNanos - soonNanos > 0)
            nextListingNanos = soonNanos;
        used = true;
    }

    void forget(Table table, Bytes key) {
        known.remove(new Copy(table.id(), key));
    }

    /// The background task. It returns after [#stop].
    public void maintain() {
        while (!stopped) {
            try {
                if (client.runtime().monotonicNanos() - nextListingNanos
                        >= (used ? 0 : IDLE_LISTING_DELAY_NANOS)) listShards();
            } catch (CapstanException _) {
                // The last listing stays in use.
            }
            writeMissed();
            hashed.writeDue(client, table -> shards.getOrDefault(table, ShardStarts.UNSPLIT));
            client.runtime().sleep(ROUND);
        }
    }

    public void stop() {
        stopped = true;
    }

    private void listShards() {
        used = false;
        long startNanos = client.runtime().monotonicNanos();
        nextListingNanos = startNanos + MIN_LISTING_INTERVAL.toNanos();
        Position position = catalogPosition();
        if (!position.equals(listedAt)) {
            readShards(startNanos);
            listedAt = position;
        }
        directories.forEach(this::copyAhead);
    }

    /// It moves with every change of the cluster's catalog.
    private Position catalogPosition() {
        var read = new Query.Get(List.of(CatalogKeys.NEXT_SHARD));
        var answer =
                StepWaiter.join(
                        client.systemTable()
                                .sendWithToken(read, AT_ANY_REPLICA, SessionToken.NONE));
        return ((Outcome.Done) answer.outcome()).position().position();
    }

    private void readShards(long startNanos) {
        Map<TableId, ShardStarts> found = new TreeMap<>();
        for (ShardDescriptor shard : client.catalog(ReadOptions.at(Consistency.EVENTUAL)).shards())
            if (!shard.range().from().isEmpty())
                found.computeIfAbsent(shard.table(), _ -> new ShardStarts(shard.partitioning()))
                        .starts()
                        .add(shard.range().from());
        found.replaceAll((table, starts) -> starts.orSame(shards.get(table)));
        shards = found;
        nextListingNanos =
                startNanos
                        + Math.clamp(
                                (client.runtime().monotonicNanos() - startNanos)
                                        * LISTING_PAUSE_FACTOR,
                                MIN_LISTING_INTERVAL.toNanos(),
                                MAX_LISTING_INTERVAL.toNanos());
        directories =
                found.isEmpty()
                        ? List.of()
                        : client.catalog(AT_ANY_REPLICA).tablesWithoutCommitWait().stream()
                                .filter(table -> found.containsKey(table.id()))
                                .map(TableEntry::name)
                                .filter(KeyspaceNames::isDirectory)
                                .toList();
    }

    /// A partition needs its copy before its region is cut off, also if nobody has used it since.
    private void copyAhead(String directory) {
        try {
            Table table = client.table(directory, AT_ANY_REPLICA);
            Bytes prefix = StorageKeys.TABLE_VERSIONS;
            for (Row original :
                    table.page(
                                    prefix,
                                    prefix.prefixEnd(),
                                    MAX_DIRECTORY_ORIGINALS,
                                    Bytes.EMPTY,
                                    AT_ANY_REPLICA)
                            .rows()) {
                if (TableVersionRow.fenceMode(original.value()) != null) continue;
                for (Bytes start : shardsOf(table).starts()) {
                    var _ = find(table, original.key(), original.value(), start);
                }
            }
        } catch (CapstanException _) {
            // The next listing tries again.
        }
    }

    /// One transaction for each copy, so that a shard without a leader prevents only its own.
    private void writeMissed() {
        List<Map.Entry<Copy, Missed>> due = new ArrayList<>();
        synchronized (missed) {
            missed.forEach((copy, what) -> due.add(Map.entry(copy, what)));
            missed.clear();
        }
        for (var each : due) if (!stopped) write(each.getKey(), each.getValue());
    }

    private void write(Copy copy, Missed what) {
        if (Objects.equals(known.get(copy), what.value())) return;
        if (what.table().policy().partitioning() == Partitioning.HASH)
            hashed.follow(what.table(), what.original());
        var list = new CopyList(what.table(), what.original());
        if (!list.add(client, copy.key(), what.value(), shardsOf(what.table()))) return;
        if (known.size() >= MAX_KNOWN) known.clear();
        known.put(copy, what.value());
    }
}
