package io.capstan.kernel.port;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Runs the programs that scans carry to a shard: filters, projections, partial aggregates. A
/// gateway implements it, so a node knows nothing of their language. Many threads call it at once.
///
/// A program's first byte names its language, and the second its version. Programs come from
/// clients, so a runner trusts nothing in them, and limits their memory.
@FunctionalInterface
public interface RowProgramRunner {
    /// Declines every program.
    RowProgramRunner NONE = (program, rows, limit) -> Optional.empty();

    /// The language of SQL's programs.
    int SQL = 1;

    /// A program takes no further row once its output has this size.
    int FULL_OUTPUT_BYTES = 1 << 20;

    /// The rows of one part of a scan.
    interface Rows {
        /// Moves to the next row; false at the end of the part.
        boolean next();

        Bytes key();

        Bytes value();

        /// Costs no copy, and is valid until the next row. The caller must not change it.
        default ReusedBytes valueInPlace() {
            var value = new ReusedBytes();
            value.set(value());
            return value;
        }

        /// Throws if the program has taken too long. Work on a single row must call it regularly.
        void checkTime();

        /// The rows of one of the part's partners, at the part's time. Null unless the part names
        /// this range, and its shard has all of it.
        default @Nullable Partner partner(KeyRange keys) {
            return null;
        }
    }

    /// The rows that a program joins with those of its part.
    interface Partner extends Rows {
        /// From now on [#next] returns the rows whose keys begin with `prefix`. That is cheap if
        /// they closely follow those of the last call.
        void seek(Bytes prefix);
    }

    /// The output for all rows that the program has taken. It may stop before the last row, and
    /// does after `limit` results, but it takes at least one.
    ///
    /// Without a result, or after an exception, the shard declines the part. The client then reads
    /// these rows itself, and so meets any error in its own session.
    Optional<Bytes> run(Bytes program, Rows rows, int limit);
}
