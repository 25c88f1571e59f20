package io.capstan.client.gateway;

import io.capstan.core.Internal;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.policy.AccessMode;
import io.capstan.core.policy.Availability;
import io.capstan.core.policy.Availability.Kind;
import io.capstan.core.policy.CardText;
import io.capstan.core.policy.FrontendCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.LevelCheck;
import io.capstan.core.policy.Requirement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/// The gateway for Redis's protocol. It came when users could have tables with
/// `partitioning=prefix`, so it takes only the names of its databases, `redis.0` to `redis.15`.
@Internal
public final class RedisDescription implements GatewayDescription {
    public static final ClusterSetting MAX_STEPS =
            new ClusterSetting(
                    "redis.max_steps",
                    ClusterSetting.Type.COUNT,
                    "8000000",
                    "10000",
                    "the most work of one command, transaction or script of Redis");
    public static final ClusterSetting MAX_MEMORY =
            new ClusterSetting(
                    "redis.max_memory",
                    ClusterSetting.Type.SIZE,
                    "0B",
                    "0B",
                    "the most memory for one of them, within the node's memory_budget; 0B: 1GiB");

    static final int FIRST_PROGRAM = 64;

    private static final Pattern DATABASES = Pattern.compile("redis\\.(\\d|1[0-5])");

    public static boolean isDatabase(String table, boolean keepsPrefixes) {
        return keepsPrefixes && table.startsWith("redis.") && DATABASES.matcher(table).matches();
    }

    @Override
    public String word() {
        return "redis";
    }

    @Override
    public String displayName() {
        return "Redis";
    }

    @Override
    public Feature feature() {
        return Feature.MEMORY_PROGRAMS;
    }

    @Override
    public Port port() {
        return new Port("Redis", 6379, false);
    }

    @Override
    public int firstProgram() {
        return FIRST_PROGRAM;
    }

    @Override
    public boolean keepsEpochs(String table) {
        return true;
    }

    @Override
    public boolean isDataName(String name) {
        return isDatabase(name, true);
    }

    @Override
    public boolean isOwnName(String name) {
        return false;
    }

    @Override
    public boolean closesInRestore() {
        return true;
    }

    @Override
    public boolean hasTablesOfUsers() {
        return true;
    }

    @Override
    public Optional<String> whyOneShard(String table) {
        return Optional.of("a command of Redis may use any of its keys in one step");
    }

    @Override
    public List<ClusterSetting> settings() {
        return List.of(MAX_STEPS, MAX_MEMORY);
    }

    @Override
    public SortedMap<String, String> defaultOptions() {
        SortedMap<String, String> options = new TreeMap<>();
        options.put("shards", "1");
        // Each write leaves an old version of a whole page of a collection, and no command reads
        // one.
        options.put("version_age", "10s");
        return options;
    }

    @Override
    public FrontendCard card(Guarantees table) {
        AccessMode usual = AccessMode.of(AccessMode.DEFAULT, table, Consistency.LINEARIZABLE);
        AccessMode stale = AccessMode.of("READONLY", table, Consistency.EVENTUAL);
        Requirement majority = Requirement.ofWrites(table);
        List<Availability> promises = new ArrayList<>(Availability.ofReads(table, usual, "reads"));
        promises.add(new Availability(Kind.WRITE, usual, "writes", majority));
        promises.add(new Availability(Kind.SEVERAL_ROWS, usual, "MULTI", majority));
        boolean isOffered = table.checkLevel("", stale.level()) instanceof LevelCheck.Allowed;
        if (isOffered) promises.addAll(Availability.ofReads(table, stale, "READONLY reads"));
        CardText wording =
                table.rules()
                        .card(table)
                        .withReads(
                                usual.describe()
                                        + "; after READONLY: "
                                        + (isOffered ? stale.describe() : "refused"))
                        .withPartition("")
                        .withTransaction(
                                "a command, a MULTI and a script are one linearizable step each");
        if (table.policy().has(Trait.IN_MEMORY))
            wording =
                    wording.with(
                            "keys",
                            "a key MAY BE LOST at any time, with all its elements; never a part of it");
        return new FrontendCard(table, promises, wording, "none through Redis");
    }
}
