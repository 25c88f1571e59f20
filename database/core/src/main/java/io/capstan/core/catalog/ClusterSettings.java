package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Mutation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// The values of the cluster's settings: a view of rows of the system table, which must include the
/// cluster's version. Below the version that has jobs, every switch is off.
@Internal
public final class ClusterSettings {
    /// What is on in a new cluster, and off in an upgraded one.
    public static final List<ClusterSetting> AUTOMATION =
            List.of(ClusterSetting.SPLITTING, ClusterSetting.BALANCING, ClusterSetting.HEALING);

    private final Map<Bytes, Bytes> rows;

    private ClusterSettings(Map<Bytes, Bytes> rows) {
        this.rows = rows;
    }

    public static ClusterSettings of(Map<Bytes, Bytes> rows) {
        return new ClusterSettings(rows);
    }

    /// The rows with which a new cluster begins.
    public static List<Mutation> ofNewCluster() {
        return Stream.concat(AUTOMATION.stream(), Stream.of(ClusterSetting.STATISTICS))
                .map(setting -> setting.put("on"))
                .toList();
    }

    /// Whether the cluster's version has settings.
    public boolean areAvailable() {
        Bytes version = rows.get(CatalogKeys.CLUSTER_VERSION);
        return version != null
                && version.length() == Long.BYTES
                && version.longAt(0) >= Feature.JOBS.since();
    }

    /// Whether the setting has a row, as opposed to its default.
    public boolean isSet(ClusterSetting setting) {
        return rows.containsKey(setting.key());
    }

    public String text(ClusterSetting setting) {
        Bytes value = rows.get(setting.key());
        return value == null ? setting.defaultValue() : value.utf8();
    }

    public boolean splitting() {
        return isOn(ClusterSetting.SPLITTING);
    }

    public boolean balancing() {
        return isOn(ClusterSetting.BALANCING);
    }

    public boolean healing() {
        return isOn(ClusterSetting.HEALING);
    }

    public Duration replaceAfter() {
        return Duration.ofMillis(number(ClusterSetting.REPLACE_AFTER));
    }

    public boolean trustsWriteQuorum() {
        return isOn(ClusterSetting.TRUST_WRITE_QUORUM);
    }

    public long splitBytes() {
        return number(ClusterSetting.SPLIT_SIZE);
    }

    public long maxHeldBytes() {
        return number(ClusterSetting.MAX_HELD);
    }

    /// In requests per second; 0 if load splits no shard.
    public long splitLoad() {
        return number(ClusterSetting.SPLIT_LOAD);
    }

    public int maxMoves() {
        return (int) number(ClusterSetting.MAX_MOVES);
    }

    /// 0 for no limit.
    public long maxBytesPerSecond() {
        return number(ClusterSetting.BALANCE_RATE);
    }

    public int maxShardsPerNode() {
        return (int) number(ClusterSetting.MAX_SHARDS_PER_NODE);
    }

    public Duration balanceDelay() {
        return Duration.ofMillis(number(ClusterSetting.BALANCE_DELAY));
    }

    public boolean protectsFromOverload() {
        return isOn(ClusterSetting.OVERLOAD);
    }

    /// At most a minute, since no request waits longer.
    public Duration maxWait() {
        return Duration.ofMillis(Math.min(number(ClusterSetting.MAX_WAIT), 60_000));
    }

    private boolean isOn(ClusterSetting setting) {
        return number(setting) == 1 && areAvailable();
    }

    public long number(ClusterSetting setting) {
        return setting.number(text(setting));
    }
}
