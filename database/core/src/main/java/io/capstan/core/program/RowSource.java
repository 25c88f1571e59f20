package io.capstan.core.program;

/// The rows of a shard as they are before a program runs. An exception from here is none of the
/// program's: it passes through [ProgramRun#of].
@Internal
public interface RowSource {
    Optional<Row> get(Bytes key);

    /// Passes the rows to `visitor` until it returns false.
    void scan(KeyRange keys, boolean backward, Predicate<Row> visitor);
}
