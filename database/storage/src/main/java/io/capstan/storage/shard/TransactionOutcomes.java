package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.port.KvBatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/// The outcomes that a shard has decided or finished. A transaction has one outcome: the attempt
/// that committed, or the attempt up to which all are aborted. A commit among the [GroupedCommits]
/// overrides the record of earlier aborts. Outcomes from before a split or merge are only read
/// ([StateLayout]). Some commits are kept only for minutes ([BriefCommits]).
///
/// Invariants
/// 1. A recorded commit never changes.
/// 2. Answers depend only on the log. A record past its retention counts as deleted, whether or not
///    this replica has deleted it yet.
/// 3. `recent` has every record of a transaction that began after `completeAfterMillis`, so a new
///    transaction costs no lookup in the store.
public final class TransactionOutcomes {
    /// How far the start of a recorded transaction may be ahead of the log.
    static final long MAX_START_AHEAD_MILLIS = 60_000;

    private static final int MAX_RECENT = 2_048;
    private static final long PURGE_EVERY_MILLIS = 600_000;
    private static final TransactionResult FORGOTTEN =
            forgottenAfter(TransactionLimits.OUTCOME_RETENTION);
    private static final TransactionResult FORGOTTEN_EARLY =
            forgottenAfter(TransactionLimits.BRIEF_RETENTION);
    private static final TransactionResult MARKER =
            new TransactionResult.Aborted(ErrorCode.FORGOTTEN, "");

    /// Outcomes from before a split or merge, of transactions that began by `lastStartMillis`.
    private record Inherited(RecordSection records, GroupedCommits groups, long lastStartMillis) {}

    private final List<Inherited> inherited = new ArrayList<>();
    private final RecordSection records;
    private final RecordSection groupRecords;
    private final RecordSection unfinishedRecords;
    private final GroupedCommits groups;
    private final BriefCommits brief;
    private final LinkedHashMap<TransactionId, OutcomeRecord> recent = new LinkedHashMap<>();
    private final TreeMap<TransactionId, UnfinishedCommit> unfinished = new TreeMap<>();
    private long completeAfterMillis = -1;
    private long nextPurgeMillis;

    TransactionOutcomes(ShardRows rows) {
        Bytes space = rows.layout().outcomeSpace();
        records = rows.records(space, StoreKeys.OUTCOMES);
        groupRecords = rows.records(space, StoreKeys.GROUPED_COMMITS);
        unfinishedRecords = rows.records(StoreKeys.UNFINISHED);
        groups = new GroupedCommits(groupRecords);
        brief = new BriefCommits(rows);
        for (StateLayout.InheritedOutcomes each : rows.layout().inherited())
            inherited.add(
                    new Inherited(
                            rows.records(each.space(), StoreKeys.OUTCOMES),
                            new GroupedCommits(
                                    rows.records(each.space(), StoreKeys.GROUPED_COMMITS)),
                            each.lastStartMillis()));
    }

    private static TransactionResult forgottenAfter(Duration retention) {
        return new TransactionResult.Aborted(
                ErrorCode.FORGOTTEN,
                "the transaction began more than "
                        + Durations.format(retention)
                        + " ago, and its outcome is no longer kept; read the data to find out");
    }

    void load(HybridTime applied) {
        completeAfterMillis = lastStoredStartMillis(applied);
        for (Inherited each : inherited)
            completeAfterMillis = Math.max(completeAfterMillis, each.lastStartMillis());
        brief.load(completeAfterMillis);
        unfinishedRecords.forEachStored(stored -> {
            UnfinishedCommit commit = UnfinishedCommit.decode(stored);
            unfinished.put(commit.attempt().transaction(), commit);
        });
    }

    /// The latest start among the stored outcomes that are not inherited, or else the log's time.
    /// Brief commits count by their markers.
    long lastStoredStartMillis(HybridTime applied) {
        long last = applied.millis();
        for (RecordSection section : List.of(records, groupRecords))
            last =
                    section.lastStoredKeyIn(Bytes.ofLong(last), BriefCommits.PREFIX)
                            .map(key -> key.longAt(0))
                            .orElse(last);
        return last;
    }

    /// Committed or aborted, as of the log's time `now`; empty if the attempt is undecided here.
    ///
    /// A forgotten transaction counts as aborted, with `CAP-1109`. That is right for every
    /// participant that is still prepared, because a commit would be unfinished.
    public Optional<TransactionResult> of(Attempt attempt, HybridTime now) {
        TransactionId id = attempt.transaction();
        UnfinishedCommit commit = unfinished.get(id);
        if (commit != null)
            return OutcomeRecord.committed(commit.attempt(), commit.time()).of(attempt);
        if (id.startMillis() < retainedSince(now)) return Optional.of(FORGOTTEN);
        Optional<TransactionResult> known =
                brief.find(id, now)
                        .map(found -> OutcomeRecord.committed(found.attempt(), found.time()))
                        .or(() -> recordOf(id))
                        .flatMap(record -> record.of(attempt));
        if (known.orElse(null) instanceof TransactionResult.Committed) return known;
        return mayBeForgotten(attempt, now) ? Optional.of(FORGOTTEN_EARLY) : known;
    }

    /// Only a question about all attempts comes so late. The steps of a brief commit have expired
    /// by then, and those of a long transaction of the same client must pass.
    private boolean mayBeForgotten(Attempt asked, HybridTime now) {
        TransactionId id = asked.transaction();
        return id.startMillis() < BriefCommits.retainedSince(now)
                && asked.equals(Attempt.all(id))
                && recordOf(BriefCommits.markerOf(id)).isPresent();
    }

    private Optional<OutcomeRecord> recordOf(TransactionId id) {
        OutcomeRecord known = recent.get(id);
        return known != null || id.startMillis() > completeAfterMillis
                ? Optional.ofNullable(known)
                : stored(id);
    }

    private Optional<OutcomeRecord> stored(TransactionId id) {
        List<OutcomeRecord> found = new ArrayList<>();
        stored(id, records, groups).ifPresent(found::add);
        for (Inherited each : inherited)
            if (id.startMillis() <= each.lastStartMillis())
                stored(id, each.records(), each.groups()).ifPresent(found::add);
        return found.stream().reduce(OutcomeRecord::or);
    }

    private static Optional<OutcomeRecord> stored(
            TransactionId id, RecordSection records, GroupedCommits groups) {
        return groups.find(id)
                .map(commit -> OutcomeRecord.committed(commit.attempt(), commit.time()))
                .or(() -> records.stored(StoreKeys.transaction(id)).map(OutcomeRecord::decode));
    }

    /// The unfinished commits, the oldest transaction first.
    public Collection<UnfinishedCommit> unfinished() {
        return Collections.unmodifiableCollection(unfinished.values());
    }

    /// About how many bytes the outcomes take that are still kept at this time. Inherited ones are
    /// left out, because no further split would make them smaller.
    public long estimatedBytes(HybridTime now) {
        Bytes since = Bytes.ofLong(retainedSince(now));
        return records.estimatedBytes(since, BriefCommits.PREFIX)
                + groupRecords.estimatedBytes(since, BriefCommits.PREFIX)
                + groupRecords.estimatedBytes(
                        BriefCommits.firstKeptKey(now), BriefCommits.PREFIX.prefixEnd());
    }

    public boolean hasUnfinished() {
        return !unfinished.isEmpty();
    }

    void record(Attempt attempt, TransactionResult result, HybridTime now) {
        OutcomeRecord record = new OutcomeRecord(attempt.number(), result);
        recent.put(attempt.transaction(), record);
        records.put(StoreKeys.transaction(attempt.transaction()), record.encode());
        purgeIfDue(now);
    }

    /// Records that this shard has decided to commit, which happens once for a transaction.
    void recordDecidedCommit(Attempt attempt, TransactionResult.Committed commit) {
        recent.put(attempt.transaction(), new OutcomeRecord(attempt.number(), commit));
        groups.add(new GroupedCommits.Commit(attempt, commit.time()));
        purgeIfDue(commit.time());
    }

    /// Records one of the [BriefCommits]. Returns false if it must be an ordinary outcome.
    boolean recordBriefly(Attempt attempt, HybridTime commitTime, HybridTime now) {
        if (!BriefCommits.accepts(attempt.transaction(), commitTime)) return false;
        TransactionId marker = BriefCommits.markerOf(attempt.transaction());
        if (recordOf(marker).isEmpty()) record(new Attempt(marker, 0), MARKER, now);
        brief.add(new GroupedCommits.Commit(attempt, commitTime), now);
        return true;
    }

    private void purgeIfDue(HybridTime now) {
        brief.purgeIfDue(now);
        if (now.millis() < nextPurgeMillis) return;
        nextPurgeMillis = now.millis() + PURGE_EVERY_MILLIS;
        Bytes firstKept = StoreKeys.transaction(new TransactionId(retainedSince(now), 0));
        records.deleteBefore(firstKept);
        groupRecords.deleteBefore(firstKept);
    }

    void addUnfinished(UnfinishedCommit commit) {
        TransactionId id = commit.attempt().transaction();
        unfinished.put(id, commit);
        unfinishedRecords.put(StoreKeys.transaction(id), commit.encode());
    }

    void complete(TransactionId id) {
        if (unfinished.remove(id) != null) unfinishedRecords.delete(StoreKeys.transaction(id));
    }

    void drainTo(KvBatch batch, ClusterVersion version) {
        groups.drainTo(batch, version.allows(Feature.GROUPED_COMMITS), this::storeAlone);
        records.drainTo(batch);
        unfinishedRecords.drainTo(batch);
        brief.drainTo(batch);
    }

    private void storeAlone(GroupedCommits.Commit commit) {
        records.put(
                StoreKeys.transaction(commit.attempt().transaction()),
                OutcomeRecord.committed(commit.attempt(), commit.time()).encode());
    }

    /// The store has all records now, so memory need not.
    void written() {
        brief.written();
        while (recent.size() > MAX_RECENT)
            completeAfterMillis =
                    Math.max(completeAfterMillis, recent.pollFirstEntry().getKey().startMillis());
    }

    static long retainedSince(HybridTime now) {
        return Math.max(0, now.millis() - TransactionLimits.OUTCOME_RETENTION.toMillis());
    }
}
