package io.capstan.sql.session;

import io.capstan.sql.memory.SessionMemory;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Predicate;

/// Charges a session for the [PlanVariants] that its statements keep. They can be made again, so
/// those that were planned longest ago give way to new ones.
///
/// Invariant: a statement has variants only while it is listed here.
final class VariantMemory {
    /// A session's variants take at most this much, and at most this share of what its node has
    /// free.
    private static final long MAX_BYTES = 32 << 20;

    private static final double MAX_FREE_SHARE = 0.125;

    private record Charge(PlanVariants variants, long bytes) {}

    private final SessionMemory memory;
    private final SequencedMap<Object, Charge> byStatement = new LinkedHashMap<>();
    private long totalBytes;

    VariantMemory(SessionMemory memory) {
        this.memory = memory;
    }

    long totalBytes() {
        return totalBytes;
    }

    long limitBytes() {
        return (long)
                Math.min(
                        MAX_BYTES,
                        MAX_FREE_SHARE * memory.statement().freeBytes()
                                + MAX_FREE_SHARE * totalBytes);
    }

    /// The statement's variants are about to have this size. Fails with 53200 if another session
    /// has just taken the room.
    void charge(Object statement, PlanVariants variants, long bytes) {
        long limitBytes = limitBytes();
        release(statement);
        while (totalBytes + bytes > limitBytes && !byStatement.isEmpty())
            release(byStatement.firstEntry().getKey());
        memory.keep(bytes);
        totalBytes += bytes;
        byStatement.put(statement, new Charge(variants, bytes));
    }

    void release(Object statement) {
        Charge charge = byStatement.remove(statement);
        if (charge == null) return;
        charge.variants().clear();
        totalBytes -= charge.bytes();
        memory.keep(-charge.bytes());
    }

    void releaseIf(Predicate<Object> isGone) {
        byStatement.keySet().stream().filter(isGone).toList().forEach(this::release);
    }
}
