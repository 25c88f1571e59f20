package io.capstan.node.host;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.SideStatus;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.dispatch.LocalRequests;
import io.capstan.node.replica.ReplicaSlot;
import io.capstan.node.replica.Replicas;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/// Keeps a node ready to go on without a majority, for the SQL databases that have journals. It
/// tells SQL whether the node hears a majority, keeps these databases' shards awake, and holds
/// their old versions while a side may read them. Without a journal in the cluster it has no timer.
///
/// See sql/design/tentative-commits.md.
final class SideWatch implements HostPart {
    private static final long INTERVAL_NANOS = 250_000_000;

    /// Versions stay for so long after the majority is back, even if SQL does not say that the side
    /// is in use: after a start it has yet to find out.
    private static final long HOLD_NANOS = Duration.ofMinutes(5).toNanos();

    /// A replica waits so long after the majority is back before it takes a snapshot in any case,
    /// since its leader can keep only a few open.
    private static final long MAX_POSTPONED_NANOS = Duration.ofMinutes(10).toNanos();

    /// When a cut begins or ends, the other nodes change their liveness within this time.
    private static final long SETTLED_NANOS = Duration.ofSeconds(5).toNanos();

    /// Without a majority for so long, and then at this interval, it saves the closed times.
    private static final long SAVE_NANOS = Duration.ofSeconds(3).toNanos();

    /// Whether a majority is heard, and since when.
    private record Hearing(boolean hasMajority, long sinceNanos) {
        Hearing next(boolean hears, long nowNanos) {
            return hears == hasMajority ? this : new Hearing(hears, nowNanos);
        }
    }

    private final NodeId self;
    private final SavedClosedTimes closedTimes;
    private final Catalog catalog;
    private final Replicas replicas;
    private final Predicate<NodeId> isAlive;
    private final LocalRequests sql;
    private final Set<TableId> covered = new LinkedHashSet<>();
    private Map<JournalName, Hearing> journals = new LinkedHashMap<>();
    private List<JournalName> atStart = List.of();
    private String side = "";
    private long seenChanges = -1;
    private long nextNanos = Long.MAX_VALUE;

    /// For the system group and all of the side's databases together.
    private Hearing all = new Hearing(true, 0);

    private long nextSaveNanos;
    private boolean wasCutOff;
    private boolean holdsVersions;
    private long watchedNanos;

    /// For the shards with a postponed snapshot that serve, but lack a replica.
    private final Map<ShardId, Long> degradedSinceNanos = new LinkedHashMap<>();

    SideWatch(
            NodeId self,
            Catalog catalog,
            Replicas replicas,
            Predicate<NodeId> isAlive,
            LocalRequests sql,
            SavedClosedTimes closedTimes) {
        this.closedTimes = closedTimes;
        wasCutOff = !closedTimes.isEmpty();
        holdsVersions = wasCutOff;
        this.self = self;
        this.catalog = catalog;
        this.replicas = replicas;
        this.isAlive = isAlive;
        this.sql = sql;
    }

    /// Whether a side may need the table's old versions.
    boolean holds(TableId table) {
        return holdsVersions && covered.contains(table);
    }

    /// A leader's snapshot lacks the side's base, which a further cut before the end of the replay
    /// would need. But a shard that serves without one of its other replicas needs this one more.
    boolean needsPresentState(ReplicaSlot<?> slot) {
        ShardDescriptor shard = slot.store.descriptor();
        if (!sql.isSideInUse() || !covered.contains(shard.table()) || slot.store.isUninitialized())
            return false;
        if (!catalog.serves(shard, isAlive)) {
            degradedSinceNanos.remove(shard.shard());
            return true;
        }
        if (shard.holders().stream().map(Member::node).allMatch(isAlive))
            degradedSinceNanos.remove(shard.shard());
        else if (watchedNanos - degradedSinceNanos.computeIfAbsent(shard.shard(), _ -> watchedNanos)
                >= SETTLED_NANOS) return false;
        return watchedNanos - all.sinceNanos < MAX_POSTPONED_NANOS;
    }

    @Override
    public void run(CurrentTime now) {
        if (catalog.changes() != seenChanges) followCatalog(now.monotonicNanos());
        if (now.monotonicNanos() < nextNanos) return;
        nextNanos = covered.isEmpty() ? Long.MAX_VALUE : now.monotonicNanos() + INTERVAL_NANOS;
        watchMajority(now.monotonicNanos());
        for (ReplicaSlot<?> slot : coveredSlots())
            slot.actor.offer(new ActorInput.TimerFired<>(Timer.STAY_AWAKE));
        saveClosedTimes(now.monotonicNanos());
    }

    /// The replicas are open.
    void recovered() {
        closedTimes.restore(replicas.all());
    }

    private List<ReplicaSlot<?>> coveredSlots() {
        List<ReplicaSlot<?>> slots = new ArrayList<>();
        for (ReplicaSlot<?> slot : replicas.all())
            if (slot.runs() && covered.contains(slot.store.descriptor().table())) slots.add(slot);
        return slots;
    }

    private void saveClosedTimes(long nowNanos) {
        if (!holdsVersions || covered.isEmpty()) closedTimes.save(List.of(), nowNanos);
        if (all.hasMajority || nextSaveNanos == 0) nextSaveNanos = nowNanos + SAVE_NANOS;
        if (nowNanos >= nextSaveNanos) {
            closedTimes.save(coveredSlots(), nowNanos);
            nextSaveNanos = nowNanos + SAVE_NANOS;
        }
        closedTimes.writeIfDue(nowNanos);
    }

    @Override
    public long nextTimerNanos() {
        return nextNanos;
    }

    private void followCatalog(long nowNanos) {
        boolean isFirst = seenChanges < 0;
        seenChanges = catalog.changes();
        boolean wasWatching = !covered.isEmpty();
        covered.clear();
        Map<JournalName, Hearing> own = new LinkedHashMap<>();
        Set<String> databases = new LinkedHashSet<>();
        for (TableEntry table : catalog.tablesNamed(JournalName.PREFIX))
            JournalName.of(table.name())
                    .ifPresent(journal -> {
                        if (databases.add(journal.database())) cover(journal);
                        if (isOwn(table))
                            own.put(
                                    journal,
                                    journals.getOrDefault(journal, new Hearing(true, nowNanos)));
                    });
        journals = own;
        if (isFirst) atStart = List.copyOf(own.keySet());
        if (wasWatching || covered.isEmpty()) return;
        nextNanos = nowNanos;
        all = new Hearing(all.hasMajority, nowNanos);
    }

    private void cover(JournalName journal) {
        for (TableEntry table : catalog.tablesNamed(journal.mainTable()))
            if (journal.covers(table.name())
                    && TableProtocol.of(table.policy()).has(Trait.TRANSACTIONS))
                covered.add(table.id());
    }

    private boolean isOwn(TableEntry journal) {
        Placement placement = Placement.in(catalog.rows(), journal.id());
        if (!placement.limitsReplicas() || !placement.allows(self, Localities.in(catalog.rows())))
            return false;
        side = JournalName.sideOf(placement);
        return true;
    }

    private void watchMajority(long nowNanos) {
        boolean hears =
                catalog.shard(ShardId.SYSTEM).map(group -> group.hasMajority(isAlive)).orElse(true);
        journals.replaceAll(
                (journal, last) -> last.next(hears && hasServingShard(journal), nowNanos));
        all =
                all.next(
                        hears && journals.values().stream().allMatch(Hearing::hasMajority),
                        nowNanos);
        watchedNanos = nowNanos;
        if (!sql.isSideInUse()) degradedSinceNanos.clear();
        wasCutOff |= !all.hasMajority;
        holdsVersions =
                !all.hasMajority
                        || sql.isSideInUse()
                        || (wasCutOff && nowNanos - all.sinceNanos < HOLD_NANOS);
        Map<JournalName, SideStatus.Majority> majorities = new LinkedHashMap<>();
        journals.forEach((journal, its) ->
                majorities.put(
                        journal,
                        new SideStatus.Majority(
                                its.hasMajority, Duration.ofNanos(nowNanos - its.sinceNanos))));
        sql.publish(new SideStatus(side, majorities, atStart));
    }

    /// A cut of four nodes into two and two leaves one half the system group, and neither half the
    /// database. While any shard serves, a snapshot would lack what it commits.
    private boolean hasServingShard(JournalName journal) {
        return catalog.table(journal.mainTable())
                .map(table ->
                        catalog.shardsOf(table.id()).values().stream()
                                .anyMatch(shard -> catalog.serves(shard, isAlive)))
                .orElse(true);
    }
}
