package io.capstan.kafka.program;

import io.capstan.client.gateway.KafkaDescription;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.ProgramRows;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/// The rows with one prefix, which are always in one shard: a partition of a topic, or a share of
/// the groups and transactions. A key goes on with a letter for its kind, and most values are
/// records.
public record Slot(Bytes prefix, ProgramRows rows) {
    /// So many slots hold the groups and transactions.
    public static final int COORDINATORS = KafkaDescription.COORDINATOR_SLOTS;

    private static final int FORMAT = 1;

    /// Long work stores its position once its call has used so much.
    private static final int LONG_WORK_ROWS = 8_192;

    private static final int LONG_WORK_BYTES = 2 << 20;

    /// The bits are reversed, so that any number of slots is spread evenly over the keys: 0, 1, 2
    /// and 3 lie at the start, the half, one quarter and three quarters.
    public static Bytes prefixOf(int number) {
        return Bytes.ofLong(Long.reverse(number));
    }

    /// The slot of a group or a transactional id.
    public static Bytes coordinatorOf(String name) {
        return prefixOf(Math.floorMod(name.hashCode(), COORDINATORS));
    }

    public static <T extends Record> Bytes encode(T value) {
        var out = new WireWriter().u8(FORMAT);
        RecordCodecs.ofType(value.getClass()).write(value, out);
        return out.take();
    }

    public static <T extends Record> T decode(Bytes value, Class<T> type) {
        if (value.isEmpty() || value.at(0) != FORMAT)
            throw new MalformedDataException("a row has an unknown format");
        return RecordCodecs.of(type).decode(value.slice(1, value.length()));
    }

    public int number() {
        return (int) Long.reverse(prefix.longAt(0));
    }

    public long nowMillis() {
        return rows.time().millis();
    }

    /// When a restore or recovery last broke the slot's history.
    public HybridTime epoch() {
        return rows.value(HistoryEpoch.key(prefix))
                .map(time -> new HybridTime(time.longAt(0)))
                .orElse(HybridTime.ZERO);
    }

    /// The offsets below this one may have been given out before the [#epoch].
    public long firstOffsetOfEpoch() {
        return rows.value(HistoryEpoch.key(prefix)).map(HistoryEpoch::firstNumberIn).orElse(0L);
    }

    /// Rejects a step on groups or transactions while a restore writes them.
    public void requireOpen() {
        Code.COORDINATOR_LOAD_IN_PROGRESS.unless(!isClosed());
    }

    boolean isClosed() {
        return rows.value(LoadingMark.keyIn(prefix)).filter(LoadingMark.VALUE::equals).isPresent();
    }

    public boolean hasDoneEnough() {
        return rows.hasUsed(LONG_WORK_ROWS, LONG_WORK_BYTES);
    }

    public Bytes key(char kind, Bytes rest) {
        return new WireWriter(prefix.length() + 1 + rest.length())
                .raw(prefix)
                .u8(kind)
                .raw(rest)
                .take();
    }

    public Bytes key(char kind, long number) {
        return key(kind, Bytes.ofLong(number));
    }

    public <T extends Record> Optional<T> get(Bytes key, Class<T> type) {
        return rows.value(key).map(value -> decode(value, type));
    }

    public void put(Bytes key, Record value) {
        rows.put(key, encode(value));
    }

    public void put(Bytes key, Record value, Duration life) {
        rows.put(key, encode(value), new Expiry.After(life));
    }

    /// Visits the rows from `from` on whose keys begin with `within`, until the visitor returns
    /// false.
    public <T extends Record> void scan(
            Bytes within, Bytes from, Class<T> type, BiPredicate<Bytes, T> visitor) {
        rows.scan(
                new KeyRange(from, within.prefixEnd()),
                row -> visitor.test(row.key(), decode(row.value(), type)));
    }

    /// Replaces the deadline with this name.
    public void schedule(Bytes name, long atMillis, long graceMillis, Step<?> step) {
        Bytes arguments =
                new StepCall(List.of(new StepCall.Addressed(prefix, step))).call().arguments();
        rows.put(
                Deadline.key(prefix, name),
                new Deadline(atMillis, graceMillis, StepCall.PROGRAM, arguments).encode());
    }

    public boolean isScheduled(Bytes name) {
        return rows.get(Deadline.key(prefix, name)).isPresent();
    }

    public void cancel(Bytes name) {
        rows.delete(Deadline.key(prefix, name));
    }
}
