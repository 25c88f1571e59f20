package io.capstan.redis.store;

import io.capstan.client.gateway.RedisDescription;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What one call of the program may use. The call carries them, so all replicas stop at the same
/// step. Calls of cluster version 14 have none, and keep the budget of every shard program.
///
/// @param steps a step is a row that is read or written, or other work that takes as long
/// @param memoryBytes for the pages, keys and replies that the run holds, and what a script
///   allocates
/// @param isLong whether it runs beside the event loop, and may have a reply of several frames
/// @param isFull whether the table has no space left, so that a script must begin by freeing some
public record Limits(int steps, long memoryBytes, boolean isLong, boolean isFull) {
    /// What a call may use on the event loop. Beyond that, its unit is sent again in a long call.
    private static final int SHORT_STEPS = 16_384;

    private static final long SHORT_MEMORY_BYTES = 16 << 20;
    private static final long MAX_DERIVED_MEMORY_BYTES = 1 << 30;

    /// A reply is one array.
    static final long MAX_REPLY_BYTES = 1 << 30;

    public static Limits of(
            ClusterSettings settings, long budgetBytes, boolean isLong, boolean isFull) {
        int steps = (int) settings.number(RedisDescription.MAX_STEPS);
        long bytes = settings.number(RedisDescription.MAX_MEMORY);
        // An entry that does not fit the heap would end every replica, and again at each start.
        bytes = Math.min(budgetBytes, bytes == 0 ? MAX_DERIVED_MEMORY_BYTES : bytes);
        return isLong
                ? new Limits(steps, bytes, true, isFull)
                : new Limits(
                        Math.min(steps, SHORT_STEPS),
                        Math.min(bytes, SHORT_MEMORY_BYTES),
                        false,
                        isFull);
    }

    public BudgetExceeded stepsExceeded() {
        return exceeded(steps + " steps", RedisDescription.MAX_STEPS.settingName());
    }

    public BudgetExceeded memoryExceeded() {
        return exceeded(
                memoryBytes + " bytes of memory",
                RedisDescription.MAX_MEMORY.settingName() + " and the nodes' memory_budget");
    }

    private static BudgetExceeded exceeded(String amount, String setting) {
        return new BudgetExceeded(
                "ERR the command needs more than "
                        + amount
                        + ", so its changes were taken back; raise the cluster's setting "
                        + setting
                        + ", or do less at once");
    }

    public void write(WireWriter out) {
        out.bool(isLong).bool(isFull).varint(steps).varint(memoryBytes);
    }

    public static Limits read(WireReader in) {
        boolean isLong = in.bool();
        boolean isFull = in.bool();
        return new Limits(in.varintAsInt(), in.varint(), isLong, isFull);
    }
}
