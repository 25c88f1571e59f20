package io.capstan.kafka.log;

/// What a partition must know of its topic.
///
/// @param revision rises with each change of the topic
/// @param retentionMillis negative if records do not expire; so for `retentionBytes`
/// @param replacedMillis when the topic took the name of a deleted one, whose producers may go on;
///   else 0
/// @param partitions the topic's, in case its definition is lost
public record LogRules(
        long incarnation,
        long revision,
        long retentionMillis,
        long retentionBytes,
        long replacedMillis,
        int partitions) {}
