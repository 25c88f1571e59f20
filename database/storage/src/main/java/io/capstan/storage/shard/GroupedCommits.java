package io.capstan.storage.shard;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.KvBatch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Stores the commits of one batch that began in the same millisecond as one record. For the store,
/// a record of its own costs a commit nearly as much as one of its rows.
///
/// A record has the key of its first transaction, which commits only once. Its value is a count,
/// and the nonce, the attempt and the timestamp of each commit.
///
/// Replicas may group differently, because their batches differ. They find the same commits.
final class GroupedCommits {
    /// A commit that is further from its start is not grouped. This limits how many records a
    /// lookup reads, whatever ids a client chooses.
    static final long MAX_DURATION_MILLIS = 1_000;

    private static final int USUAL_COMMIT_BYTES = 2 * Long.BYTES + 1;

    record Commit(Attempt attempt, HybridTime time) {
        long startMillis() {
            return attempt.transaction().startMillis();
        }
    }

    private final RecordSection records;
    private final List<Commit> unwritten = new ArrayList<>();

    GroupedCommits(RecordSection records) {
        this.records = records;
    }

    void add(Commit commit) {
        unwritten.add(commit);
    }

    /// Sees only what is in the store.
    Optional<Commit> find(TransactionId id) {
        for (Bytes group : records.storedWithPrefix(Bytes.ofLong(id.startMillis())))
            for (Commit commit : decode(id.startMillis(), group))
                if (commit.attempt().transaction().equals(id)) return Optional.of(commit);
        return Optional.empty();
    }

    static List<Commit> decode(long startMillis, Bytes group) {
        WireReader in = new WireReader(group);
        List<Commit> commits = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            Attempt attempt =
                    new Attempt(new TransactionId(startMillis, in.i64()), in.varintAsInt());
            commits.add(new Commit(attempt, new HybridTime(in.i64())));
        }
        return commits;
    }

    /// Adds the groups to the batch. `alone` gets the commits that belong to none.
    void drainTo(KvBatch batch, boolean mayGroup, Consumer<Commit> alone) {
        unwritten.sort(Comparator.comparingLong(Commit::startMillis));
        List<Commit> group = new ArrayList<>();
        for (Commit commit : unwritten) {
            if (!group.isEmpty() && group.getFirst().startMillis() != commit.startMillis())
                write(group, alone);
            boolean isShort =
                    Math.abs(commit.time().millis() - commit.startMillis()) <= MAX_DURATION_MILLIS;
            if (mayGroup && isShort) group.add(commit);
            else alone.accept(commit);
        }
        write(group, alone);
        unwritten.clear();
        records.drainTo(batch);
    }

    /// Adds all commits as groups, be it of one.
    void drainAllTo(KvBatch batch) {
        unwritten.sort(Comparator.comparingLong(Commit::startMillis));
        for (int from = 0, until = 0; from < unwritten.size(); from = until) {
            long start = unwritten.get(from).startMillis();
            while (until < unwritten.size() && unwritten.get(until).startMillis() == start) until++;
            put(unwritten.subList(from, until));
        }
        unwritten.clear();
        records.drainTo(batch);
    }

    private void write(List<Commit> group, Consumer<Commit> alone) {
        if (group.size() < 2) group.forEach(alone);
        else put(group);
        group.clear();
    }

    private void put(List<Commit> group) {
        records.put(StoreKeys.transaction(group.getFirst().attempt().transaction()), encode(group));
    }

    private static Bytes encode(List<Commit> group) {
        WireWriter out = new WireWriter(Integer.BYTES + group.size() * USUAL_COMMIT_BYTES);
        out.varint(group.size());
        for (Commit commit : group)
            out.i64(commit.attempt().transaction().nonce())
                    .varint(commit.attempt().number())
                    .i64(commit.time().value());
        return out.bytes();
    }
}
