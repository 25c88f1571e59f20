package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.WireWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A reader's request that every replica keeps the versions of rows from `since` on, although they
/// are older than their table's `version_age`. It is a row of the system table, and the only kind
/// that clients write. CockroachDB calls it a protected timestamp.
///
/// A hold is no promise: a node that learns of it late may have removed the versions. Each replica
/// knows what it has removed, so the read is then refused and never wrong.
///
/// - `until`: the end of its lease. The reader renews it, so a dead one holds nothing for long.
/// - `tables`: empty for all.
public record VersionHold(HybridTime since, HybridTime until, List<TableId> tables) {
    /// The prefix of the keys of holds. Eight bytes follow that the reader has chosen.
    public static final Bytes PREFIX = Bytes.utf8("hold/");

    /// No hold keeps older versions, whatever its lease says.
    public static final Duration MAX_AGE = Duration.ofHours(24);

    /// Replicas keep versions for at least this long, so that a reader has time to place its hold.
    public static final Duration MIN_RETENTION = Duration.ofSeconds(5);

    /// A reader of more tables holds the versions of all.
    public static final int MAX_TABLES = 256;

    public VersionHold {
        tables = List.copyOf(tables);
    }

    public static Bytes key(long id) {
        return PREFIX.concat(Bytes.ofLong(id));
    }

    public boolean hasEnded(HybridTime now) {
        return now.isAfter(until) || now.millis() - since.millis() > MAX_AGE.toMillis();
    }

    public boolean covers(TableId table) {
        return tables.isEmpty() || tables.contains(table);
    }

    public Bytes encode() {
        WireWriter out = new WireWriter().i64(since.value()).i64(until.value());
        for (TableId table : tables) out.i64(table.value());
        return out.bytes();
    }

    /// Empty if the value is no hold.
    public static Optional<VersionHold> decode(Bytes value) {
        int count = value.length() / Long.BYTES;
        if (value.length() % Long.BYTES != 0 || count < 2 || count > 2 + MAX_TABLES)
            return Optional.empty();
        List<TableId> tables = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            long number = value.longAt(i * Long.BYTES);
            if (number < 0) return Optional.empty();
            if (i >= 2) tables.add(new TableId(number));
        }
        return Optional.of(
                new VersionHold(
                        new HybridTime(value.longAt(0)),
                        new HybridTime(value.longAt(Long.BYTES)),
                        tables));
    }

    /// Whether the command does nothing to the system table but to place, renew or remove holds.
    public static boolean isChangeOfHolds(Command command) {
        return command instanceof Command.ConditionalWrite write
                && !write.mutations().isEmpty()
                && write.conditions().stream().allMatch(condition -> isKey(condition.key()))
                && write.mutations().stream().allMatch(VersionHold::isChangeOfHold);
    }

    private static boolean isChangeOfHold(Mutation write) {
        return isKey(write.key())
                && (write instanceof Mutation.Delete
                        || (write instanceof Mutation.Put put
                                && !put.expires()
                                && decode(put.value()).isPresent()));
    }

    private static boolean isKey(Bytes key) {
        return key.startsWith(PREFIX) && key.length() == PREFIX.length() + Long.BYTES;
    }
}
