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
import java.util.LinkedHashSet;
import java.util.List;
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

    /// Without a majority for so long, and then at this interval, it saves the closed times.
    private static final long SAVE_NANOS = Duration.ofSeconds(3).toNanos();

    private final NodeId self;
    private final SavedClosedTimes closedTimes;
    private final Catalog catalog;
    private final Replicas replicas;
    private final Predicate<NodeId> isAlive;
    private final LocalRequests sql;
    private final Set<TableId> covered = new LinkedHashSet<>();
    private List<JournalName> journals = List.of();
    private String side = "";
    private long seenChanges = -1;
    private long nextNanos = Long.MAX_VALUE;
    private boolean hasMajority = true;
    private long sinceNanos;
    private long nextSaveNanos;
    private boolean wasCutOff;
    private boolean holdsVersions;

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
        if (hasMajority || nextSaveNanos == 0) nextSaveNanos = nowNanos + SAVE_NANOS;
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
        seenChanges = catalog.changes();
        boolean wasWatching = !covered.isEmpty();
        covered.clear();
        List<JournalName> own = new ArrayList<>();
        Set<String> databases = new LinkedHashSet<>();
        for (TableEntry table : catalog.tablesNamed(JournalName.PREFIX))
            JournalName.of(table.name())
                    .ifPresent(journal -> {
                        if (databases.add(journal.database())) cover(journal);
                        if (isOwn(table)) own.add(journal);
                    });
        journals = List.copyOf(own);
        if (wasWatching || covered.isEmpty()) return;
        nextNanos = nowNanos;
        sinceNanos = nowNanos;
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
        if (hears != hasMajority) sinceNanos = nowNanos;
        hasMajority = hears;
        wasCutOff |= !hears;
        holdsVersions =
                !hears || sql.isSideInUse() || (wasCutOff && nowNanos - sinceNanos < HOLD_NANOS);
        sql.publish(new SideStatus(side, journals, hears, Duration.ofNanos(nowNanos - sinceNanos)));
    }
}
