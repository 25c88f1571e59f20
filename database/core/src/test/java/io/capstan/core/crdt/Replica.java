package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One replica's copy of one row.
final class Replica {
    static final TableId TABLE = new TableId(7);
    static final Bytes KEY = Bytes.utf8("k");
    private static final ArchiveRows ARCHIVE =
            new ArchiveRows(Partitioning.HASH, new KeyRange(Bytes.utf8("a"), Bytes.utf8("q")));
    static final long DEADLINE_MILLIS = 10_000;

    private WriterIncarnation writer;
    private long events;
    private long requests;
    @Nullable VersionedRow row;
    long millis = 1_000;
    Horizon horizon = Horizon.NONE;
    int chunkRecords;
    final Map<Bytes, VersionedRow> chunks = new TreeMap<>();
    private Optional<DuplicateSearch> search = Optional.empty();

    Replica(int number) {
        writer = new WriterIncarnation(new ReplicaId(number), 1);
    }

    static RequestTag tag(long client, long number, long startMillis) {
        return new RequestTag(
                new RequestId(new ClientId(client), number),
                0,
                HybridTime.ofMillis(startMillis),
                HybridTime.ofMillis(startMillis + DEADLINE_MILLIS));
    }

    Optional<ErrorCode> write(RequestTag tag, Mutation mutation) {
        return write(tag, UpdateRetries.UNKNOWN, mutation);
    }

    Optional<ErrorCode> write(RequestTag tag, long lastRetried, Mutation mutation) {
        var coordinator =
                new CrdtWrite.Coordinator(TABLE, HybridTime.ofMillis(millis), horizon, 600_000);
        CrdtWrite write =
                new CrdtWrite(
                        coordinator,
                        new Archiving(ARCHIVE, chunkRecords, millis, search),
                        tag,
                        lastRetried,
                        mutation,
                        row);
        Optional<Refusal> refusal =
                CrdtWrite.refusal(List.of(mutation))
                        .or(() -> CrdtWrite.refusalOfAll(List.of(write)));
        if (refusal.isEmpty())
            write.toRows(new Dot(writer, ++events), coordinator.now()).forEach(this::merge);
        return refusal.map(Refusal::code);
    }

    /// A new request of this replica's own client.
    Optional<ErrorCode> write(Mutation mutation) {
        return write(tag(100 + writer.replica().value(), ++requests, ++millis), mutation);
    }

    /// Removals remove what this replica shows, unless they have a context.
    Optional<ErrorCode> update(CrdtUpdate update) {
        return write((update.lacksContext() ? update.withContext(context()) : update).toPut(KEY));
    }

    Optional<ErrorCode> put(String json, Bytes context) {
        return write(new Mutation.Put(KEY, Bytes.utf8(json), context));
    }

    void merge(@Nullable VersionedRow other) {
        if (other != null && ArchiveRows.isKey(other.key())) chunks.put(other.key(), other);
        else if (other != null) row = row == null ? other : ConflictRule.CRDT.merge(row, other);
    }

    void exchange(Replica other) {
        merge(other.row);
        other.merge(row);
        chunks.putAll(other.chunks);
        other.chunks.putAll(chunks);
    }

    /// Searches the archive if the row needs that, and returns whether it did.
    boolean check() {
        if (row == null || !ArchiveRows.isUnchecked(row)) return false;
        var running = new DuplicateSearch(row, ARCHIVE);
        for (var keys = running.nextKeys(); !keys.isEmpty(); keys = running.nextKeys())
            running.found(
                    keys.size(),
                    keys.stream().map(key -> Objects.requireNonNull(chunks.get(key))).toList());
        search = Optional.of(running);
        return update(CrdtUpdate.delete().withContext(Bytes.EMPTY)).isEmpty();
    }

    /// Puts this state into its one version.
    void hold(CrdtState state) {
        RowVersion old = Objects.requireNonNull(row).versions().getFirst();
        row =
                new VersionedRow(
                        KEY,
                        new RowVersion(
                                old.dot(),
                                old.stamp(),
                                old.requestId(),
                                old.coordinatorTime(),
                                old.past(),
                                Optional.of(CrdtStateCodec.encode(state)),
                                old.expiry()));
    }

    void restart() {
        writer = new WriterIncarnation(writer.replica(), writer.epoch() + 1);
        events = 0;
    }

    /// This much time passes, and the replica holds everything that others have written until then.
    void completeAfter(long passedMillis) {
        millis += passedMillis;
        horizon = new Horizon(HybridTime.ofMillis(millis), horizon.settledUntil());
    }

    /// The same, and the others hold everything too.
    void settleAfter(long passedMillis) {
        millis += passedMillis;
        horizon = new Horizon(HybridTime.ofMillis(millis), HybridTime.ofMillis(millis));
    }

    private Optional<Row> read() {
        return Optional.ofNullable(row)
                .flatMap(its -> CrdtRows.visible(TABLE, its).stream().findFirst());
    }

    /// Empty if there is no value.
    String json() {
        return read().map(found -> found.value().utf8()).orElse("");
    }

    Bytes context() {
        return read().map(Row::context).orElse(Bytes.EMPTY);
    }

    CrdtState state() {
        return row == null ? new CrdtState() : CrdtState.of(row);
    }
}
