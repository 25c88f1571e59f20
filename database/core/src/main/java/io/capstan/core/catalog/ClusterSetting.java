package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.ByteSizes;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.request.Mutation;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A setting of the whole cluster. Its row `setting/<name>` holds the value as people write it;
/// without a row it has its default.
@Internal
public enum ClusterSetting {
    SPLITTING("splitting", Type.SWITCH, "off", "off", "split and merge shards by size and load"),
    BALANCING("balancing", Type.SWITCH, "off", "off", "even out replicas and leaders"),
    HEALING("healing", Type.SWITCH, "off", "off", "recreate the replicas of dead nodes"),
    STATISTICS(
            "statistics",
            Type.SWITCH,
            "off",
            "off",
            "collect sizes and loads, also without splitting or balancing"),
    REPLACE_AFTER(
            "node.replace_after",
            Type.DURATION,
            "10m",
            "1s",
            "how long a node is dead before it is healed"),
    TRUST_WRITE_QUORUM(
            "healing.trust_write_quorum",
            Type.SWITCH,
            "off",
            "off",
            "give up writes that asked for fewer replicas than their table's write_quorum"),
    SPLIT_SIZE("split.size", Type.SIZE, "256MiB", "1KiB", "a larger shard is split"),
    SPLIT_LOAD(
            "split.load",
            Type.COUNT,
            "2500",
            "0",
            "a shard with more requests per second is split; 0: never"),
    MAX_MOVES("balance.max_moves", Type.COUNT, "2", "1", "the most moves of the balancer at once"),
    MAX_SHARDS_PER_NODE(
            "split.max_shards_per_node",
            Type.COUNT,
            "1000",
            "1",
            "beyond so many replicas on a node, no shard splits by itself"),
    BALANCE_RATE(
            "balance.rate",
            Type.SIZE,
            "0B",
            "0B",
            "the most that the balancer moves per second; 0B: no limit"),
    BALANCE_DELAY(
            "balance.delay",
            Type.DURATION,
            "1m",
            "100ms",
            "how long a node is up before the balancer gives it replicas"),
    MAX_HELD(
            "jobs.max_held",
            Type.SIZE,
            "50GiB",
            "1KiB",
            "how much tables may grow while a sink or backup that is behind holds their versions"),
    OVERLOAD(
            "overload",
            Type.SWITCH,
            "on",
            "off",
            "delay and refuse requests under overload, and apply rate limits"),
    MAX_WAIT(
            "overload.max_wait",
            Type.DURATION,
            "2s",
            "10ms",
            "a growing queue sheds once requests wait this long, or half their deadline"),
    REDIS_MAX_STEPS(
            "redis.max_steps",
            Type.COUNT,
            "8000000",
            "10000",
            "the most work of one command, transaction or script of Redis"),
    REDIS_MAX_MEMORY(
            "redis.max_memory",
            Type.SIZE,
            "0B",
            "0B",
            "the most memory for one of them, within the node's memory_budget; 0B: 1GiB");

    /// Each type is read as a number: 0 or 1, milliseconds, bytes, or the count itself.
    private enum Type {
        SWITCH,
        DURATION,
        SIZE,
        COUNT
    }

    private final String settingName;
    private final Type type;
    private final String defaultValue;
    private final String least;
    private final String meaning;

    ClusterSetting(String name, Type type, String defaultValue, String least, String meaning) {
        settingName = name;
        this.type = type;
        this.defaultValue = defaultValue;
        this.least = least;
        this.meaning = meaning;
    }

    public static Optional<ClusterSetting> named(String name) {
        return Stream.of(values()).filter(each -> each.settingName.equals(name)).findFirst();
    }

    /// Why no setting of this name can have this value; empty if one can.
    public static Optional<String> problem(String name, String value) {
        Optional<ClusterSetting> setting = named(name);
        if (setting.isPresent()) return setting.get().problem(value).map(why -> name + ": " + why);
        return Optional.of(
                "the cluster has no setting '"
                        + name
                        + "'; it has "
                        + Stream.of(values())
                                .map(ClusterSetting::settingName)
                                .collect(Collectors.joining(", ")));
    }

    public String settingName() {
        return settingName;
    }

    public String defaultValue() {
        return defaultValue;
    }

    public String meaning() {
        return meaning;
    }

    public Bytes key() {
        return JobKeys.SETTINGS.concat(Bytes.utf8(settingName));
    }

    public Mutation put(String value) {
        return new Mutation.Put(key(), Bytes.utf8(value));
    }

    /// A value that this release cannot read counts as the default.
    long number(String value) {
        return parse(value) instanceof ParseResult.Value<Long>(Long number)
                ? number
                : number(defaultValue);
    }

    private Optional<String> problem(String value) {
        if (parse(value) instanceof ParseResult.Invalid<Long>(String why)) return Optional.of(why);
        return number(value) < number(least)
                ? Optional.of("'" + value + "' is too small; the least is " + least)
                : Optional.empty();
    }

    private ParseResult<Long> parse(String value) {
        return switch (type) {
            case SWITCH ->
                    value.equals("on") || value.equals("off")
                            ? new ParseResult.Value<>(value.equals("on") ? 1L : 0L)
                            : new ParseResult.Invalid<>("'" + value + "' is neither on nor off");
            case DURATION -> millis(Durations.parse(value));
            case SIZE -> ByteSizes.parse(value);
            case COUNT ->
                    value.matches("\\d{1,9}")
                            ? new ParseResult.Value<>(Long.parseLong(value))
                            : new ParseResult.Invalid<>(
                                    "'" + value + "' is not a whole number of at most nine digits");
        };
    }

    private static ParseResult<Long> millis(ParseResult<Duration> duration) {
        return switch (duration) {
            case ParseResult.Value<Duration>(Duration value) ->
                    new ParseResult.Value<>(value.toMillis());
            case ParseResult.Invalid<Duration>(String why) -> new ParseResult.Invalid<>(why);
        };
    }
}
