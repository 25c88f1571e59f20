package io.capstan.server.telemetry;

/// The place of a log line in the causal order; see [LogClock]. Lines with the same `hybridTime`
/// are concurrent if they are from different nodes; on one node, `sequence` orders them.
public record LogStamp(long hybridTime, long sequence) {}
