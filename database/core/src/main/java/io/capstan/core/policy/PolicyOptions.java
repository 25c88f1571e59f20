package io.capstan.core.policy;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Suggestion;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.locality.Placement;
import io.capstan.core.shard.Partitioning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Converts a table's policy from and to the `key=value` options that users write.
///
/// Only options that this release supports are accepted. A planned option or value is refused by
/// name, together with the supported ones. A value out of bounds is refused with the nearest valid
/// value.
///
/// Reading ([#parse]) the options that [#toOptions] returns gives the same policy.
public final class PolicyOptions {
    /// The most copies of a shard. Every copy makes every write more expensive.
    public static final int MAX_REPLICAS = 9;

    /// The most shards of one table. One command creates all rows of a table in the system table,
    /// and a command has at most [io.capstan.core.request.Command#MAX_PARTS] parts.
    public static final int MAX_SHARDS = 1000;

    /// Versions must stay readable for at least this long, so that a read at a closed timestamp
    /// finds them.
    public static final Duration MIN_VERSION_AGE = Duration.ofSeconds(1);

    public static final Duration MAX_VERSION_AGE = Duration.ofDays(7);

    private static final List<String> OPTIONS =
            List.of(
                    "replication",
                    "replicas",
                    "shards",
                    "partitioning",
                    "version_age",
                    "consistency",
                    "consistency_floor",
                    "durability",
                    "commit_wait",
                    "read_quorum",
                    "write_quorum",
                    "conflict",
                    "sloppy",
                    "conditional",
                    "ttl");

    private static final List<String> PLANNED =
            List.of("ack", "min_in_sync", "partition_key", "max_bytes");

    private final SortedMap<String, String> options;
    private final List<String> notices = new ArrayList<>();

    private PolicyOptions(Map<String, String> given) {
        this.options = new TreeMap<>(given);
    }

    /// The names of all table options.
    public static List<String> names() {
        return OPTIONS;
    }

    /// The policy that these options describe, with defaults for the others. Case and surrounding
    /// blanks of values do not matter.
    public static PolicyCheck parse(Map<String, String> options) {
        try {
            return new PolicyOptions(options).parse();
        } catch (InvalidOptionException refusal) {
            return refusal.result;
        }
    }

    /// All options of the policy, sorted by name.
    public static SortedMap<String, String> toOptions(TablePolicy policy) {
        SortedMap<String, String> options = new TreeMap<>();
        options.put("replication", policy.replication());
        options.put("replicas", Integer.toString(policy.replicas()));
        options.put("shards", Integer.toString(policy.shards()));
        options.put("partitioning", policy.partitioning().name().toLowerCase(Locale.ROOT));
        options.put("consistency", policy.consistency().toString());
        policy.floor().ifPresent(floor -> options.put("consistency_floor", floor.toString()));
        options.put("version_age", Durations.format(policy.versionAge()));
        policy.quorum().ifPresent(quorum -> QuorumOptions.addTo(quorum, options));
        if (policy.commitWait()) options.put("commit_wait", "on");
        return options;
    }

    private PolicyCheck parse() {
        for (String key : options.keySet()) requireKnown(key);
        String replication = replication();
        boolean leaderless = replication.equals("quorum");
        requireOnly("durability", "log", "memory");
        boolean commitWait = commitWait(leaderless);
        int replicas = number("replicas", TablePolicy.DEFAULT.replicas(), MAX_REPLICAS);
        if (!leaderless) noteEvenReplicas(replicas);
        Partitioning partitioning = partitioning();
        int shards = shards(partitioning);
        Duration versionAge = versionAge();
        Optional<QuorumPolicy> quorum =
                leaderless
                        ? Optional.of(new QuorumOptions(options, replicas).parse())
                        : QuorumOptions.requireAbsent(options);
        boolean loose = quorum.filter(its -> !its.conditional()).isPresent();
        Consistency usual = loose ? Consistency.EVENTUAL : Consistency.LINEARIZABLE;
        Consistency consistency = level("consistency", usual).orElse(usual);
        Optional<Consistency> floor = level("consistency_floor", usual);
        floor.ifPresent(least -> requireAboveFloor(consistency, least));
        TablePolicy policy =
                new TablePolicy(
                        replication,
                        replicas,
                        shards,
                        partitioning,
                        versionAge,
                        consistency,
                        floor,
                        quorum,
                        commitWait);
        quorum.ifPresent(its -> LinearizableOptions.check(policy, its));
        quorum.ifPresent(its -> noteUselessSpares(its, replicas));
        return new PolicyCheck.Accepted(policy, notices);
    }

    private void requireKnown(String key) {
        if (OPTIONS.contains(key)) return;
        if (key.equals(Placement.PLACES) || key.equals(Placement.LEADER_PREFERENCE))
            throw new InvalidOptionException(
                    key + " is not part of a table's policy",
                    "omit it, and then run: capstan table alter NAME --"
                            + key.replace('_', '-')
                            + " region=REGION");
        if (PLANNED.contains(key))
            throw new InvalidOptionException(
                    "this release does not support the option " + key,
                    "omit it; the options are " + String.join(", ", OPTIONS));
        throw new InvalidOptionException("unknown option '" + key + "'", suggestName(key));
    }

    private String replication() {
        String value = value("replication").orElse("raft");
        return switch (value) {
            case "raft", "quorum" -> value;
            case "paxos", "pbft", "primary_backup", "multi_primary" ->
                    throw new InvalidOptionException(
                            "this release does not support replication="
                                    + value
                                    + "; use raft or quorum",
                            "replication=raft");
            default ->
                    throw new InvalidOptionException(
                            "replication cannot be '" + value + "'",
                            "replication="
                                    + Suggestion.closest(value, List.of("raft", "quorum"))
                                            .orElse("raft"));
        };
    }

    private boolean commitWait(boolean leaderless) {
        String value = value("commit_wait").orElse("off");
        if (value.equals("off")) return false;
        if (!value.equals("on"))
            throw new InvalidOptionException(
                    "commit_wait must be on or off, not '" + value + "'", "commit_wait=off");
        if (leaderless)
            throw new InvalidOptionException(
                    "commit_wait=on needs a leader that gives all writes their timestamps",
                    "replication=raft, or commit_wait=off");
        return true;
    }

    /// Checks an option that supports only one value so far.
    private void requireOnly(String key, String existing, String planned) {
        String value = value(key).orElse(existing);
        if (value.equals(existing)) return;
        boolean isPlanned = List.of(planned.split(", ")).contains(value);
        throw new InvalidOptionException(
                isPlanned
                        ? "this release does not support " + key + "=" + value + "; use " + existing
                        : key + " cannot be '" + value + "'",
                key + "=" + existing);
    }

    private int number(String key, int otherwise, int most) {
        Optional<String> text = value(key);
        if (text.isEmpty()) return otherwise;
        if (!text.get().matches("-?\\d{1,9}"))
            throw new InvalidOptionException(
                    key + " must be a number, not '" + text.get() + "'", key + "=" + otherwise);
        int number = Integer.parseInt(text.get());
        if (number >= 1 && number <= most) return number;
        throw new InvalidOptionException(
                key + "=" + number + " is not within 1 to " + most,
                key + "=" + Math.clamp(number, 1, most));
    }

    private void noteEvenReplicas(int replicas) {
        if (replicas % 2 != 0) return;
        int survives = (replicas - 1) / 2;
        notices.add(
                String.format(
                        Locale.ROOT,
                        "replicas=%d tolerates %d down, like replicas=%d, but writes wait for one"
                                + " more"
                                + " copy; replicas=%d tolerates %d",
                        replicas,
                        survives,
                        replicas - 1,
                        replicas + 1,
                        survives + 1));
    }

    private void noteUselessSpares(QuorumPolicy quorum, int replicas) {
        if (quorum.sloppy() && quorum.writeQuorum().resolve(replicas) == 1)
            notices.add(
                    "sloppy=on has no effect with write_quorum=one: the single replica that holds"
                            + " a write"
                            + " is its coordinator, never a spare");
    }

    private Partitioning partitioning() {
        String value = value("partitioning").orElse("hash");
        return switch (value) {
            case "hash" -> Partitioning.HASH;
            case "range" -> Partitioning.RANGE;
            case "directory" ->
                    throw new InvalidOptionException(
                            "partitioning=directory cannot be used here; create such a table with capstan table create",
                            "partitioning=range");
            default ->
                    throw new InvalidOptionException(
                            "partitioning cannot be '" + value + "'", "partitioning=hash");
        };
    }

    private int shards(Partitioning partitioning) {
        boolean whole = partitioning == Partitioning.RANGE;
        int shards = number("shards", whole ? 1 : TablePolicy.DEFAULT.shards(), MAX_SHARDS);
        if (whole && shards != 1)
            throw new InvalidOptionException(
                    "a range table starts with one shard, because nothing is known yet about its"
                            + " keys; shards="
                            + shards,
                    "shards=1");
        return shards;
    }

    private Duration versionAge() {
        Optional<String> text = value("version_age");
        if (text.isEmpty()) return TablePolicy.DEFAULT.versionAge();
        return switch (Durations.parse(text.get())) {
            case ParseResult.Invalid<Duration>(String message) ->
                    throw new InvalidOptionException("version_age: " + message, "version_age=10m");
            case ParseResult.Value<Duration>(Duration age) -> requireWithinBounds(age);
        };
    }

    private static Duration requireWithinBounds(Duration age) {
        boolean tooShort = age.compareTo(MIN_VERSION_AGE) < 0;
        if (!tooShort && age.compareTo(MAX_VERSION_AGE) <= 0) return age;
        throw new InvalidOptionException(
                "version_age="
                        + Durations.format(age)
                        + " is not within "
                        + Durations.format(MIN_VERSION_AGE)
                        + " to "
                        + Durations.format(MAX_VERSION_AGE),
                "version_age=" + Durations.format(tooShort ? MIN_VERSION_AGE : MAX_VERSION_AGE));
    }

    private Optional<Consistency> level(String key, Consistency nearest) {
        Optional<String> text = value(key);
        if (text.isEmpty()) return Optional.empty();
        return switch (LevelChoice.parseLevel(text.get())) {
            case ParseResult.Invalid<Consistency>(String message) ->
                    throw new InvalidOptionException(key + ": " + message, key + "=" + nearest);
            case ParseResult.Value<Consistency>(Consistency level) -> Optional.of(level);
        };
    }

    private static void requireAboveFloor(Consistency consistency, Consistency floor) {
        if (consistency.isAtLeast(floor)) return;
        throw new InvalidOptionException(
                "consistency="
                        + consistency
                        + " is not at least consistency_floor="
                        + floor
                        + ", so requests without a level would be refused",
                "consistency=" + floor);
    }

    private Optional<String> value(String key) {
        return Optional.ofNullable(options.get(key))
                .map(value -> value.strip().toLowerCase(Locale.ROOT));
    }

    private static String suggestName(String key) {
        return Suggestion.closest(key, OPTIONS)
                .map(nearest -> nearest + "=…")
                .orElse("one of " + String.join(", ", OPTIONS));
    }

    /// Ends the parsing; never leaves [#parse].
    static final class InvalidOptionException extends RuntimeException {
        private static final long serialVersionUID = 1L;
        private final transient PolicyCheck.Refused result;

        InvalidOptionException(String reason, String nearest) {
            super(reason, null, false, false);
            result = new PolicyCheck.Refused(reason, nearest);
        }
    }
}
