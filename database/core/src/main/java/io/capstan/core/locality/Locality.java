package io.capstan.core.locality;

import io.capstan.core.Internal;
import io.capstan.core.consistency.ParseResult;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// Where a node runs, as `--locality region=eu,zone=a` says. An empty part is not known. Zones of
/// different regions are different zones, whatever their names.
///
/// In a [Placement] it stands for all nodes that it [#contains].
@Internal
public record Locality(String region, String zone) {
    public static final Locality NONE = new Locality("", "");
    public static final int MAX_NAME_LENGTH = 64;

    private static final Pattern PART =
            Pattern.compile(
                    "(region|zone)=[A-Za-z0-9][A-Za-z0-9._-]{0," + (MAX_NAME_LENGTH - 1) + "}");

    public static ParseResult<Locality> parse(String text) {
        SortedMap<String, String> parts = new TreeMap<>();
        for (String each : text.split(",", -1)) {
            String part = each.strip();
            if (!PART.matcher(part).matches())
                return new ParseResult.Invalid<>(
                        "'"
                                + part
                                + "' is neither region=NAME nor zone=NAME; a name has at most "
                                + MAX_NAME_LENGTH
                                + " letters, digits, '.', '_' and '-'");
            String[] pair = part.split("=", 2);
            if (parts.put(pair[0], pair[1]) != null)
                return new ParseResult.Invalid<>(
                        "'"
                                + text
                                + "' has more than one "
                                + pair[0]
                                + "; write one, as in region=eu,zone=a");
        }
        return new ParseResult.Value<>(
                new Locality(parts.getOrDefault("region", ""), parts.getOrDefault("zone", "")));
    }

    public boolean isNone() {
        return equals(NONE);
    }

    /// Whether `node` has every part that this one names.
    public boolean contains(Locality node) {
        return (region.isEmpty() || region.equals(node.region))
                && (zone.isEmpty() || zone.equals(node.zone));
    }

    /// False only if the regions are known to differ.
    public boolean mayShareRegion(Locality other) {
        return mayBeSame(region, other.region);
    }

    public boolean mayShareZone(Locality other) {
        return mayShareRegion(other) && mayBeSame(zone, other.zone);
    }

    private static boolean mayBeSame(String one, String other) {
        return one.isEmpty() || other.isEmpty() || one.equals(other);
    }

    /// 0 within a zone, 1 within a region, else 2. Unknown parts are equal only to each other.
    public int distanceTo(Locality other) {
        if (!region.equals(other.region)) return 2;
        return zone.equals(other.zone) ? 0 : 1;
    }

    /// As [#parse] reads it; empty for [#NONE].
    @Override
    public String toString() {
        if (zone.isEmpty()) return region.isEmpty() ? "" : "region=" + region;
        return (region.isEmpty() ? "" : "region=" + region + ",") + "zone=" + zone;
    }
}
