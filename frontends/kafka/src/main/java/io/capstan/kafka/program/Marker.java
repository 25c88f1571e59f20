package io.capstan.kafka.program;

/// The end of a transaction, as its partitions and groups hear of it.
///
/// @param transaction the time at which it began, which rises from one transaction of a producer to
///   the next
public record Marker(Producer producer, long transaction, boolean commits) {}
