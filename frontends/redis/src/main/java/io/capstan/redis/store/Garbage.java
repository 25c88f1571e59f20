package io.capstan.redis.store;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.program.ProgramRows;
import java.util.function.BooleanSupplier;

/// The queue of key ranges whose rows nothing refers to any more. So deleting a large collection,
/// or all keys, costs one row at first.
record Garbage(ProgramRows rows, State state) {
    boolean isEmpty() {
        return state.firstGarbage == state.nextGarbage;
    }

    void add(Bytes prefix) {
        store(state.nextGarbage++, prefix, prefix.prefixEnd());
    }

    private void store(long number, Bytes from, Bytes until) {
        rows.put(RowKeys.garbage(number), new WireWriter(80).bytes(from).bytes(until).take());
    }

    /// Deletes rows until `hasEnough`, but at least one. A range remembers how far it is deleted.
    void sweep(BooleanSupplier hasEnough) {
        for (boolean isFirst = true;
                !isEmpty() && (isFirst || !hasEnough.getAsBoolean());
                isFirst = false) {
            Bytes key = RowKeys.garbage(state.firstGarbage);
            WireReader in = new WireReader(rows.value(key).orElseThrow());
            KeyRange range = new KeyRange(in.bytes(), in.bytes());
            Bytes[] stoppedAt = {Bytes.EMPTY};
            rows.scan(
                    range,
                    row -> {
                        rows.delete(row.key());
                        if (hasEnough.getAsBoolean()) stoppedAt[0] = row.key();
                        return stoppedAt[0].isEmpty();
                    });
            if (!stoppedAt[0].isEmpty()) {
                store(state.firstGarbage, stoppedAt[0], range.until());
                return;
            }
            rows.delete(key);
            state.firstGarbage++;
        }
    }
}
