package io.capstan.node.host;

import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.replica.MemoryUsage;

/// The metrics of a host, at one moment between two turns. Counters begin at 0 with every start.
///
/// - `turns`: so far.
/// - `framesIn`, `framesOut`: delivered to actors, and sent to the network, so far.
/// - `waitingFrames`, `waitingBytes`: received and not yet processed.
/// - `routed`: requests that the router is working on.
/// - `waitingRequests`: requests that wait at local replicas.
/// - `logBytes`, `logSegments`: the size of the node's log on disk.
/// - `unflushedBytes`: written into the store and not yet durable there.
/// - `awaitedRefills`: shards whose replica here has lost data, and is not refilled yet.
/// - `wall`: the interval that contains the true time, according to the node's clock.
/// - `clockBehindMillis`: how far that clock was at least behind another node's, since the metrics
///   before these.
public record HostMetrics(
        long turns,
        long framesIn,
        long framesOut,
        long waitingFrames,
        long waitingBytes,
        long routed,
        long waitingRequests,
        long logBytes,
        long logSegments,
        long unflushedBytes,
        long rowCacheHits,
        long rowCacheMisses,
        long rowCacheBytes,
        MemoryUsage memoryTables,
        TimeInterval wall,
        long clockBehindMillis,
        long awaitedRefills) {}
