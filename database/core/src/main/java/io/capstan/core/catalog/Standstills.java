package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;

/// The jobs that stand still, each with the time of its last progress. The leader of the system
/// group keeps these rows, and commands, metrics and the console only read them.
///
/// | key | of |
/// | --- | --- |
/// | `stalled/job/` id in eight bytes | a [Job] or a [JobEntry] |
/// | `stalled/alter/` table id in eight bytes | the change of a table's policy |
@Internal
public record Standstills(SortedMap<Bytes, Bytes> rows) {
    /// A job that has work and shows no progress for so long stands still.
    public static final Duration LIMIT = Duration.ofMinutes(1);

    public static final Bytes PREFIX = Bytes.utf8("stalled/");

    public static final Standstills NONE = new Standstills(Collections.emptySortedMap());

    /// Those among any rows of the system table.
    public static Standstills in(SortedMap<Bytes, Bytes> rows) {
        return new Standstills(rows.subMap(PREFIX, PREFIX.prefixEnd()));
    }

    public static Bytes keyOfJob(long id) {
        return PREFIX.concat(Bytes.utf8("job/")).concat(Bytes.ofLong(id));
    }

    public static Bytes keyOfAlteration(TableId table) {
        return PREFIX.concat(Bytes.utf8("alter/")).concat(Bytes.ofLong(table.value()));
    }

    public static Bytes valueOf(HybridTime lastProgress) {
        return Bytes.ofLong(lastProgress.millis());
    }

    /// Since when the job stands still; empty if it does not.
    public Optional<Instant> ofJob(long id) {
        return since(keyOfJob(id));
    }

    public Optional<Instant> ofAlteration(TableId table) {
        return since(keyOfAlteration(table));
    }

    private Optional<Instant> since(Bytes key) {
        return Optional.ofNullable(rows.get(key))
                .map(row -> Instant.ofEpochMilli(row.longAt(0)).truncatedTo(ChronoUnit.SECONDS));
    }

    /// What a job says of itself, and then since when it stands still.
    public static String describe(String detail, Optional<Instant> since) {
        return since.map(time ->
                        (detail.isEmpty() ? "" : detail + "; ") + "no progress since " + time)
                .orElse(detail);
    }
}
