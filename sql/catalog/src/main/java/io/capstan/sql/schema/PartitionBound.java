package io.capstan.sql.schema;

import io.capstan.core.Bytes;
import java.util.List;

/// Which rows of its parent a partition holds. Values are in the form of [ValueEncoding], with the
/// types of the parent's key, so that they depend on no setting and on no label of an enum.
public sealed interface PartitionBound {
    /// The rows that no other partition takes.
    record Default() implements PartitionBound {}

    /// The rows with one of these values, among which NULL may be.
    record In(List<Bytes> values) implements PartitionBound {}

    /// The rows from `from` up to, but without, `to`.
    record Range(Edge from, Edge to) implements PartitionBound {}

    /// The rows whose hash leaves this remainder.
    record Hash(int modulus, int remainder) implements PartitionBound {}

    /// One end of a range: values for the first parts of the key. All further parts are MAXVALUE if
    /// `high`, and MINVALUE otherwise.
    record Edge(List<Bytes> values, boolean high) {}
}
