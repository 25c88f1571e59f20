package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import java.util.Optional;
import java.util.function.Predicate;

/// The built-in programs that delete and count the rows of a range, one bounded step with each
/// call. A step is atomic, and ends with its shard at the latest.
@Internal
public final class RangePrograms {
    public static final int DELETE = 1;
    public static final int COUNT = 2;

    /// A query for about how many bytes the rows take. Replicas differ in that, so the store
    /// answers it, and a command gets nothing.
    public static final int SIZE = 5;

    static final ShardProgram DELETION = new Step(4_096, true);
    static final ShardProgram COUNTING = new Step(262_144, false);

    private RangePrograms() {}

    /// The output of a step: how many rows it has met, and the first key that it has left; empty at
    /// the end of the call's keys or of the last shard.
    public record Progress(long rows, Bytes next) {
        public static Progress decode(Bytes output) {
            return new Progress(output.longAt(0), output.slice(Long.BYTES, output.length()));
        }

        /// The keys for the next step, after one on `keys`; empty if none is needed.
        public Optional<KeyRange> rest(KeyRange keys) {
            return next.isEmpty() || !keys.contains(next)
                    ? Optional.empty()
                    : Optional.of(new KeyRange(next, keys.until()));
        }
    }

    public static ProgramCall delete(KeyRange keys) {
        return new ProgramCall(DELETE, keys, Bytes.EMPTY);
    }

    public static ProgramCall count(KeyRange keys) {
        return new ProgramCall(COUNT, keys, Bytes.EMPTY);
    }

    private record Step(int maxRows, boolean deletes) implements ShardProgram {
        private static final int MAX_BYTES = 32 << 20;

        @Override
        public Bytes run(Bytes arguments, ProgramRows rows) {
            var step =
                    new Predicate<Row>() {
                        long count;
                        long bytes;
                        Bytes next = rows.keys().until();

                        @Override
                        public boolean test(Row row) {
                            if (count == rows.scaled(maxRows)
                                    || bytes >= rows.scaled(deletes ? MAX_BYTES / 2 : MAX_BYTES)) {
                                next = row.key();
                                return false;
                            }
                            if (deletes) rows.delete(row.key());
                            count++;
                            bytes += row.key().length() + row.value().length();
                            return true;
                        }
                    };
            rows.scan(rows.keys(), step);
            return Bytes.ofLong(step.count).concat(step.next);
        }

        @Override
        public boolean runsOnFirstShard() {
            return true;
        }

        @Override
        public boolean freesSpace(Bytes arguments) {
            return deletes;
        }
    }
}
