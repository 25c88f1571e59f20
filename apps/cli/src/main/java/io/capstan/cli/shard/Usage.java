package io.capstan.cli.shard;

import io.capstan.core.statistics.Load;
import io.capstan.core.statistics.ShardStatistics;
import io.capstan.json.JsonObject;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The size and load of a shard, table or node, as they are printed: `?` and `null` if unknown.
public record Usage(boolean known, long bytes, Load load) {
    static final Usage UNKNOWN = new Usage(false, 0, Load.NONE);

    private static final List<String> UNITS = List.of("KiB", "MiB", "GiB", "TiB", "PiB", "EiB");

    static Usage of(Optional<ShardStatistics> shard) {
        return shard.map(its -> new Usage(true, its.bytes(), its.load())).orElse(UNKNOWN);
    }

    /// A sum with an unknown part is unknown, but still sorts by its known parts.
    Usage plus(Usage other) {
        return new Usage(known && other.known, bytes + other.bytes, load.plus(other.load));
    }

    String size() {
        return known ? size(bytes) : "?";
    }

    String reads() {
        return rate(load.readsPerSecond());
    }

    String writes() {
        return rate(load.writesPerSecond());
    }

    JsonObject addTo(JsonObject object) {
        return object.put("bytes", known ? bytes : null)
                .put(
                        "reads_per_second",
                        known ? JsonObject.decimal(load.readsPerSecond(), 1) : null)
                .put(
                        "writes_per_second",
                        known ? JsonObject.decimal(load.writesPerSecond(), 1) : null);
    }

    /// Without a blank, so that scripts can count columns.
    public static String size(long bytes) {
        if (bytes < 1024) return bytes + "B";
        int unit = (Long.SIZE - 1 - Long.numberOfLeadingZeros(bytes)) / 10;
        return String.format(
                Locale.ROOT,
                "%.1f%s",
                (double) bytes / (double) (1L << (10 * unit)),
                UNITS.get(unit - 1));
    }

    private String rate(double perSecond) {
        if (!known) return "?";
        return String.format(
                Locale.ROOT, perSecond >= 0.05 && perSecond < 9.95 ? "%.1f" : "%.0f", perSecond);
    }
}
