package io.capstan.kafka.log;

/// What is known of a stored batch without reading it.
///
/// @param count its records. Compaction only lowers it, so it tells the versions of a batch apart.
/// @param position how many bytes were appended before it
/// @param maxSoFar the greatest timestamp up to this batch, by which a time is found
record IndexRow(
        int bytes,
        int count,
        boolean isAbortMarker,
        long position,
        long arrivalMillis,
        long maxTimestamp,
        long maxSoFar) {}
