package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.consistency.Trait;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/// Reads and prints `partitioning=directory`. The policy of such a table is that of a range table,
/// and its [io.capstan.core.directory.Directory] is stored beside it. [PolicyOptions#parse] refuses
/// the value, so that no caller creates a range table in its place.
@Internal
public final class DirectoryOptions {
    private static final String OPTION = "partitioning";
    private static final String VALUE = "directory";

    private DirectoryOptions() {}

    public static boolean namesDirectory(Map<String, String> options) {
        return has(options, OPTION, VALUE);
    }

    /// Like [PolicyOptions#parse], for callers that also ask [#namesDirectory].
    public static PolicyCheck parse(Map<String, String> options) {
        return parse(options, ProtocolRegistry.BUILT_IN);
    }

    public static PolicyCheck parse(Map<String, String> options, ProtocolRegistry protocols) {
        return new Advice(its -> check(its, protocols), options).result(List.of());
    }

    private static PolicyCheck check(Map<String, String> options, ProtocolRegistry protocols) {
        if (!namesDirectory(options)) return protocols.check(options);
        PolicyCheck check = asRangeTable(options, protocols::check);
        if (check instanceof PolicyCheck.Accepted accepted && !accepted.policy().has(Trait.SPLITS))
            return new PolicyCheck.Refused(
                    "partitioning=directory gives partitions shards of their own, and only tables"
                            + " with a log and transactions can split",
                    accepted.policy().has(Trait.IN_MEMORY)
                            ? "partitioning=range"
                            : "replication=raft");
        return check;
    }

    /// The policy of a directory table that a client sends to a node ([PolicyOptions#draft]).
    public static PolicyCheck draft(Map<String, String> options) {
        return asRangeTable(options, PolicyOptions::draft);
    }

    private static PolicyCheck asRangeTable(
            Map<String, String> options, Function<Map<String, String>, PolicyCheck> parser) {
        if (options.containsKey("shards") && !has(options, "shards", "1"))
            return new PolicyCheck.Refused(
                    "a directory table starts with one shard, and a partition gets its own with"
                            + " capstan directory move",
                    "shards=1");
        return parser.apply(with(options, "range"));
    }

    /// The options of a directory table whose policy has these.
    public static SortedMap<String, String> ofDirectoryTable(Map<String, String> options) {
        return with(options, VALUE);
    }

    /// The [GuaranteeCard] of a directory table whose policy has this one.
    public static String cardOf(String card, int entries) {
        String placed =
                entries == 1
                        ? "1 partition has a placement of its own"
                        : entries + " partitions have placements of their own";
        return card.replaceFirst("1 shard by range", "by directory")
                + "\n"
                + GuaranteeCard.line(VALUE, "no partition is divided over shards; " + placed);
    }

    private static SortedMap<String, String> with(Map<String, String> options, String value) {
        SortedMap<String, String> changed = new TreeMap<>(options);
        changed.put(OPTION, value);
        return changed;
    }

    private static boolean has(Map<String, String> options, String option, String value) {
        return options.getOrDefault(option, "").strip().equalsIgnoreCase(value);
    }
}
