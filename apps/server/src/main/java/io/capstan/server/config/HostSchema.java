package io.capstan.server.config;

import com.sun.management.OperatingSystemMXBean;
import io.capstan.core.consistency.Consistency;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.membership.liveness.LivenessOptions;
import io.capstan.node.host.HostOptions;
import io.capstan.server.port.store.StoreScrub;
import io.capstan.storage.log.LogOptions;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Settings of clocks, failure detection, log, store and new tables. The defaults come from
/// [LivenessOptions], [LogOptions] and [HostOptions].
final class HostSchema {
    private static final HostOptions DEFAULTS = HostOptions.named("any", "any");
    private static final LivenessOptions LIVENESS = LivenessOptions.DEFAULT;
    private static final LogOptions LOG = LogOptions.DEFAULT;
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;
    private static final Duration MILLI = Duration.ofMillis(1);

    static final Setting<Duration> CLOCK_ERROR =
            Setting.of(
                            "clock.max_error",
                            RangeType.time(MILLI, Duration.ofSeconds(10)),
                            Duration.ofMillis(ReplicationOptions.DEFAULT.maxClockErrorMillis()),
                            "The maximum error of each machine's wall clock. Time-based"
                                    + " guarantees rely on it.")
                    .asClusterWide();

    static final Setting<Double> CLOCK_DRIFT =
            Setting.of(
                    "clock.max_drift",
                    RangeType.fraction(0, 0.4),
                    ReplicationOptions.DEFAULT.maxClockDrift(),
                    "The maximum relative difference in speed between two machines' clocks."
                            + " Leases rely on it.");

    static final Setting<Duration> LIVENESS_INTERVAL =
            Setting.of(
                    "liveness.interval",
                    RangeType.time(Duration.ofMillis(5), Duration.ofSeconds(10)),
                    LIVENESS.interval(),
                    "The interval between heartbeats to another node.");

    static final Setting<Duration> SUSPECT_AFTER =
            Setting.of(
                    "liveness.suspect_after",
                    RangeType.time(Duration.ofMillis(10), Duration.ofMinutes(1)),
                    LIVENESS.suspectAfter(),
                    "How long a node must be silent to be suspected; up to three times as long on"
                            + " a lossy link.");

    static final Setting<Duration> DEAD_AFTER =
            Setting.of(
                    "liveness.dead_after",
                    RangeType.time(Duration.ofMillis(20), Duration.ofMinutes(10)),
                    LIVENESS.deadAfter(),
                    "How long a node must be silent to be considered dead; longer on a lossy"
                            + " link, as above.");

    static final Setting<Duration> STALL_AFTER =
            Setting.of(
                    "disk.stall_after",
                    RangeType.time(Duration.ofMillis(10), Duration.ofMinutes(10)),
                    DEFAULTS.diskStallAfter(),
                    "How long a disk sync may take before the node's leaders hand over their"
                            + " shards.");

    static final Setting<Long> SEGMENT_SIZE =
            Setting.of(
                    "log.segment_size",
                    RangeType.size(MIB, GIB),
                    (long) LOG.segmentBytes(),
                    "The size at which the log starts a new file.");

    static final Setting<Long> MAX_SEGMENTS =
            Setting.of(
                    "log.max_segments",
                    RangeType.count("files", 2, 1_024),
                    (long) LOG.maxSegments(),
                    "The number of log files above which the oldest is cleaned and deleted.");

    static final Setting<Long> RESERVE =
            Setting.of(
                    "log.reserve",
                    RangeType.size(MIB, GIB),
                    (long) LOG.reserveBytes(),
                    "Reserved disk space, so that the node can still vote and delete when the"
                            + " disk is full.");

    static final Setting<Long> CACHE =
            Setting.of(
                    "log.cache",
                    RangeType.size(0, GIB),
                    (long) LOG.cacheBytes(),
                    "How many bytes of the newest log entries stay in memory. Entries of 64 KiB or more count four times.");

    static final Setting<Long> MOVE_SIZE =
            Setting.of(
                    "log.move_size",
                    RangeType.size(64 * KIB, 64 * MIB),
                    (long) LOG.moveBytes(),
                    "The maximum number of bytes that one turn copies from the oldest log file to"
                            + " the newest.");

    static final Setting<Long> FLUSH_AFTER =
            Setting.of(
                    "storage.flush_after",
                    RangeType.size(MIB, 64 * GIB),
                    DEFAULTS.flushAfterBytes(),
                    "The number of bytes written to the store after which it flushes to disk.");

    static final Setting<Long> KEEP_FREE =
            Setting.of(
                    "storage.keep_free",
                    RangeType.size(0, 64 * GIB),
                    LOG.keepFreeBytes(),
                    "The free disk space below which the node refuses writes, but not deletions; on"
                            + " a small disk at most a tenth of it.");

    static final Setting<Long> SCRUB_RATE =
            Setting.of(
                    "storage.scrub_rate",
                    RangeType.size(0, 64 * GIB),
                    StoreScrub.DEFAULT_BYTES_PER_SECOND,
                    "How much of the store the scrub verifies per second; 0 switches it off.");

    static final Setting<Long> ROW_CACHE =
            Setting.of(
                    "storage.row_cache",
                    "",
                    RangeType.size(0, 64 * GIB),
                    new DefaultValue.Derived<>(
                            "an eighth of the heap",
                            _ -> wholeMebibytes(Math.min(heapBytes() / 8, 64 * GIB))),
                    "The memory for recently read or scanned rows, which are then read without the store.");

    static final Setting<Long> BLOCK_CACHE =
            Setting.of(
                    "storage.block_cache",
                    "",
                    RangeType.size(MIB, 1024 * GIB),
                    new DefaultValue.Derived<>(
                            "a quarter of the memory beside the heap",
                            _ ->
                                    wholeMebibytes(
                                            Math.clamp(
                                                    (machineBytes() - heapBytes()) / 4,
                                                    32 * MIB,
                                                    1024 * GIB))),
                    "The memory for recently read blocks of the store's files, outside the heap.");

    static final Setting<Long> MEMORY_TABLES =
            Setting.of(
                    "storage.memory_tables",
                    "",
                    RangeType.size(0, 1024 * GIB),
                    new DefaultValue.Derived<>(
                            "a quarter of the heap", _ -> wholeMebibytes(heapBytes() / 4)),
                    "What the replicas of memory tables on this node may reserve together.");

    static final Setting<Consistency> DEFAULT_LEVEL =
            Setting.<Consistency>of(
                            "table.consistency",
                            "",
                            new ConsistencyType(),
                            new DefaultValue.None<>(),
                            "The default consistency level of new tables that name none, if they"
                                    + " support it.")
                    .asClusterWide();

    static final List<Setting<?>> ALL =
            List.of(
                    CLOCK_ERROR,
                    CLOCK_DRIFT,
                    LIVENESS_INTERVAL,
                    SUSPECT_AFTER,
                    DEAD_AFTER,
                    STALL_AFTER,
                    SEGMENT_SIZE,
                    MAX_SEGMENTS,
                    RESERVE,
                    CACHE,
                    MOVE_SIZE,
                    FLUSH_AFTER,
                    KEEP_FREE,
                    SCRUB_RATE,
                    ROW_CACHE,
                    BLOCK_CACHE,
                    MEMORY_TABLES,
                    DEFAULT_LEVEL);

    private HostSchema() {}

    private static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /// In a container, its limit.
    private static long machineBytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class)
                .getTotalMemorySize();
    }

    private static Optional<Long> wholeMebibytes(long bytes) {
        return Optional.of(bytes / MIB * MIB);
    }
}
