package io.capstan.core.policy;

import io.capstan.core.Internal;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// The options of a table with `durability=memory`, and how a replica divides its part of
/// `max_bytes`.
///
/// | part of a shard's share | holds |
/// | --- | --- |
/// | 12/16 | rows; beyond that the leader evicts |
/// | 2/16 | old versions, which give way to rows that are written before an eviction is applied |
/// | 2/16 | the newest entries of the log |
///
/// @param share the bytes of one replica of one shard
@Internal
public record MemoryOptions(long share, Eviction eviction) {
    /// Which rows go when a shard is full.
    public enum Eviction {
        LRU("the rows that were least recently written, or read at the leader, are evicted"),
        FIFO("the rows that were least recently written are evicted"),
        NONE("puts are refused until rows are deleted or expire");

        private final String whenFull;

        Eviction(String whenFull) {
            this.whenFull = whenFull;
        }

        String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /// What a row takes in memory beside its key and value, at most.
    public static final int ROW_OVERHEAD = 330;

    /// After so many election timeouts without a majority that has the rows, a shard starts empty.
    public static final int PATIENCE_TIMEOUTS = 10;

    static final String MAX_BYTES = "max_bytes";
    static final String EVICTION = "eviction";
    static final String NEEDS_RAFT = "durability=memory is only valid with replication=raft";

    static final List<ProtocolOption> DECLARED =
            List.of(
                    new ProtocolOption(
                            MAX_BYTES,
                            "SIZE",
                            "The memory for one copy of a table with durability=memory, such as 256MiB."),
                    new ProtocolOption(
                            EVICTION,
                            "RULE",
                            "Which rows leave a full memory table: lru, fifo or none (default: lru)."));

    private static final long MIN_SHARE = 16 << 10;
    private static final long SUGGESTED_BYTES = 64 << 20;

    /// The policy must have `Trait.IN_MEMORY`.
    public static MemoryOptions of(TablePolicy policy) {
        String rule =
                TableProtocol.of(policy).options().getOrDefault(EVICTION, Eviction.LRU.word());
        return new MemoryOptions(
                maxBytes(policy) / policy.shards(),
                Eviction.valueOf(rule.toUpperCase(Locale.ROOT)));
    }

    private static long maxBytes(TablePolicy policy) {
        String text = TableProtocol.of(policy).options().getOrDefault(MAX_BYTES, "");
        if (ByteSizes.parse(text) instanceof ParseResult.Value<Long>(Long bytes)) return bytes;
        throw Invariant.violation("%s has no size", policy);
    }

    /// Rows beyond this are evicted.
    public long rowBytes() {
        return share / 16 * 12;
    }

    /// The most that the writes between the log and the state may take, and so one write.
    public long pendingBytes() {
        return share / 16;
    }

    /// The most for rows and old versions together.
    public long stateBytes() {
        return share - logBytes();
    }

    public long logBytes() {
        return share / 16 * 2;
    }

    /// The most that a command adds to the state. A zero byte in a key is stored twice. What a
    /// program writes is not known before it runs, so its call counts as one row.
    public static long weight(Command command) {
        if (command instanceof Command.Program program)
            return (long) ROW_OVERHEAD + program.call().bytes();
        long bytes = 0;
        for (Mutation write : command.writes()) {
            bytes += ROW_OVERHEAD + 2L * write.key().length();
            if (write instanceof Mutation.Put put) bytes += put.value().length();
        }
        return bytes;
    }

    static boolean isWanted(OptionValues given) {
        return given.oneOf("durability", "log", List.of("log", "memory")).equals("memory");
    }

    /// Refuses the options of a memory table for a durable one.
    static void requireAbsent(OptionValues given) {
        for (String key : List.of(MAX_BYTES, EVICTION))
            if (given.value(key).isPresent())
                throw given.refusal(
                        key + " is only valid with durability=memory",
                        "omit " + key + ", or durability=memory");
    }

    /// The options as they are stored.
    static SortedMap<String, String> parse(OptionValues given) {
        long bytes =
                given.size(MAX_BYTES, SUGGESTED_BYTES)
                        .orElseThrow(() ->
                                given.refusal(
                                        "durability=memory needs max_bytes",
                                        MAX_BYTES + "=" + ByteSizes.print(SUGGESTED_BYTES)));
        List<String> rules = Stream.of(Eviction.values()).map(Eviction::word).toList();
        SortedMap<String, String> options = new TreeMap<>();
        options.put("durability", "memory");
        options.put(MAX_BYTES, ByteSizes.print(bytes));
        options.put(EVICTION, given.oneOf(EVICTION, Eviction.LRU.word(), rules));
        return options;
    }

    static void check(TablePolicy policy, OptionValues given) {
        if (of(policy).share >= MIN_SHARE) return;
        throw given.refusal(
                "max_bytes must give each of the "
                        + policy.shards()
                        + " shards at least "
                        + ByteSizes.print(MIN_SHARE),
                MAX_BYTES + "=" + ByteSizes.print(MIN_SHARE * policy.shards()));
    }

    static CardText card(Guarantees guarantees) {
        TablePolicy policy = guarantees.policy();
        CardText durable = CardText.ofLog(guarantees);
        return durable.withHead(durable.head() + ", in memory")
                .withNormally(durable.normally().replace("durably", "in memory"))
                .withTransaction("refused: a row can vanish at any time")
                .with("restart", restartLine(guarantees))
                .with(
                        "full",
                        "a copy takes at most "
                                + ByteSizes.print(maxBytes(policy))
                                + ", three quarters of it for rows; then "
                                + of(policy).eviction.whenFull);
    }

    private static String restartLine(Guarantees guarantees) {
        int tolerated = guarantees.writeFaultTolerance();
        String never = "; an overwritten or deleted value never returns";
        if (guarantees.policy().replicas() == 1) return "ALL ROWS ARE LOST" + never;
        if (tolerated == 0)
            return "a shard LOSES ALL ROWS unless its leader goes on to refill the other replica"
                    + never;
        return String.format(
                Locale.ROOT,
                "of %d of %d replicas loses nothing; if more restart, or are down beside a restarted"
                        + " one for %d election timeouts, a shard LOSES ALL ROWS%s",
                tolerated,
                guarantees.policy().replicas(),
                PATIENCE_TIMEOUTS,
                never);
    }
}
