package io.capstan.sim.disk;

import io.capstan.core.Invariant;

/// How a simulated disk behaves without faults.
///
/// - `syncNanos`: the mean duration of a sync. The actual one is random between half and one and a
///   half of that; one sync in a hundred takes ten times as long.
/// - `capacityBytes`: the capacity for all files together.
/// - `keepChance`, `tearChance`: the chance that a sector that was written but not synced survives
///   a crash, and the chance that only its first part does. Otherwise it is lost.
public record DiskProfile(
        long syncNanos, long capacityBytes, double keepChance, double tearChance) {
    public static final DiskProfile DEFAULT = new DiskProfile(500_000, Long.MAX_VALUE, 0.4, 0.1);

    public DiskProfile {
        Invariant.check(syncNanos > 0 && capacityBytes > 0, "sync %s", syncNanos, capacityBytes);
        Invariant.check(
                keepChance >= 0 && tearChance >= 0 && keepChance + tearChance <= 1,
                "keep %s, tear %s",
                keepChance,
                tearChance);
    }
}
