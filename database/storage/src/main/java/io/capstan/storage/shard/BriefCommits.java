package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;

/// The commits that a shard keeps only for [TransactionLimits#BRIEF_RETENTION], as SQL asks. They
/// are [GroupedCommits] behind all others, so that one deletion of a range removes the old ones.
///
/// A forgotten commit must not look like an abort. A client counts the nonces of its transactions,
/// so their upper half names it. For each client and period with a brief commit, the shard keeps a
/// *marker* among its ordinary outcomes, and so knows what it may have forgotten.
///
/// The invariants of [TransactionOutcomes] hold here too.
final class BriefCommits {
    /// No start of a transaction begins with this byte.
    static final Bytes PREFIX = Bytes.wrap(new byte[] {1});

    /// A commit that is further from its start is an ordinary one. This limits how many records a
    /// lookup reads.
    private static final long MAX_DURATION_MILLIS = 10_000;

    private static final long MARKER_PERIOD_MILLIS = 10_000;
    private static final long PURGE_EVERY_MILLIS = 120_000;
    private static final int MAX_RECENT = 2_048;

    private final RecordSection records;

    /// By space; the first takes the new commits.
    private final List<GroupedCommits> groups = new ArrayList<>();

    private final LinkedHashMap<TransactionId, GroupedCommits.Commit> recent =
            new LinkedHashMap<>();
    private long completeAfterMillis = -1;
    private long nextPurgeMillis;

    BriefCommits(ShardRows rows) {
        List<RecordSection> sections =
                rows.layout().outcomeSpaces().stream()
                        .map(space -> rows.records(space, StoreKeys.GROUPED_COMMITS).within(PREFIX))
                        .toList();
        records = sections.getFirst();
        for (RecordSection section : sections) groups.add(new GroupedCommits(section));
    }

    /// No transaction of the stored commits began later.
    void load(long lastStartMillis) {
        completeAfterMillis = lastStartMillis;
    }

    static boolean accepts(TransactionId id, HybridTime commitTime) {
        return Math.abs(commitTime.millis() - id.startMillis()) <= MAX_DURATION_MILLIS;
    }

    /// It begins at the end of its period, so it is kept for as long as any outcome of that period.
    static TransactionId markerOf(TransactionId id) {
        return new TransactionId(
                Math.ceilDiv(id.startMillis(), MARKER_PERIOD_MILLIS) * MARKER_PERIOD_MILLIS,
                id.nonce() | 0xffff_ffffL);
    }

    static long retainedSince(HybridTime now) {
        return Math.max(0, now.millis() - TransactionLimits.BRIEF_RETENTION.toMillis());
    }

    static Bytes firstKeptKey(HybridTime now) {
        return PREFIX.concat(Bytes.ofLong(retainedSince(now)));
    }

    /// The start of the transactions in a group, brief or not, with this key.
    static long startOfGroup(Bytes key) {
        return key.longAt(key.startsWith(PREFIX) ? PREFIX.length() : 0);
    }

    Optional<GroupedCommits.Commit> find(TransactionId id, HybridTime now) {
        if (id.startMillis() < retainedSince(now)) return Optional.empty();
        GroupedCommits.Commit known = recent.get(id);
        if (known != null || id.startMillis() > completeAfterMillis)
            return Optional.ofNullable(known);
        return groups.stream().flatMap(each -> each.find(id).stream()).findFirst();
    }

    /// A second group under the same key would replace the first, with its other commits.
    void add(GroupedCommits.Commit commit, HybridTime now) {
        TransactionId id = commit.attempt().transaction();
        if (find(id, now).isPresent()) return;
        recent.put(id, commit);
        groups.getFirst().add(commit);
        purgeIfDue(now);
    }

    void purgeIfDue(HybridTime now) {
        if (now.millis() < nextPurgeMillis) return;
        nextPurgeMillis = now.millis() + PURGE_EVERY_MILLIS;
        records.deleteBefore(Bytes.ofLong(retainedSince(now)));
    }

    void drainTo(KvBatch batch) {
        groups.getFirst().drainAllTo(batch);
    }

    void written() {
        while (recent.size() > MAX_RECENT)
            completeAfterMillis =
                    Math.max(completeAfterMillis, recent.pollFirstEntry().getKey().startMillis());
    }
}
