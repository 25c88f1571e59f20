package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import java.util.Optional;
import java.util.function.Predicate;

/// The rows of a shard as they are before a program runs. An exception from here is none of the
/// program's: it passes through [ProgramRun#of].
@Internal
public interface RowSource {
    Optional<Row> get(Bytes key);

    /// Passes the rows to `visitor` until it returns false.
    void scan(KeyRange keys, boolean backward, Predicate<Row> visitor);
}
