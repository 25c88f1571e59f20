package io.capstan.node.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.Load;
import io.capstan.core.statistics.SplitKeys;
import io.capstan.core.transaction.RowsToRead;
import java.util.List;
import java.util.Optional;

/// Counts the requests for rows that arrive at one replica, and samples their keys. Locks and the
/// steps that finish a commit do not count.
final class LoadMeter {
    /// So the newest keys cover about four seconds, and its cost does not grow with the load.
    private static final int SAMPLES_PER_SECOND = 16;

    /// Below this many requests per second the sample is too old to say anything.
    private static final double IDLE = 0.5;

    /// SQL verifies rows with versions in nearly every request. Their keys begin with these bytes,
    /// or continue the shard's first key with them. They say nothing about where the load is.
    private static final Bytes VERSION_MARKER = Bytes.wrap(new byte[4]);

    /// With fewer writes per second, nobody needs to hear of a hot end.
    private static final double MIN_WRITES_OF_HOT_END = 10;

    private final RequestRates rates;
    private final KeySample sample = new KeySample();
    private final WriteSample written = new WriteSample();
    private long untilNextSample;
    private long scrambled = 1;
    private boolean isWrittenOften;

    LoadMeter(long nowNanos) {
        rates = new RequestRates(nowNanos);
    }

    void count(NodeOperation operation, ShardDescriptor shard, long nowNanos) {
        if (!namesRows(operation)) return;
        rates.count(writes(operation), nowNanos);
        if (operation instanceof Command command
                && shard.partitioning() == Partitioning.RANGE
                && written.isDue(nowNanos)
                && !command.writes().isEmpty())
            written.add(command.writes(), nowNanos + below(2 * WriteSample.INTERVAL_NANOS));
        if (--untilNextSample > 0) return;
        untilNextSample = 1 + below(1 + 2 * (long) (rates.perSecond() / SAMPLES_PER_SECOND));
        sample(operation, shard);
    }

    Load load(long nowNanos) {
        Load load = rates.load(nowNanos);
        if (rates.perSecond() < IDLE) sample.clear();
        isWrittenOften = load.writesPerSecond() >= MIN_WRITES_OF_HOT_END;
        if (load.writesPerSecond() < IDLE) written.clear();
        return load;
    }

    SplitKeys keys(Optional<Bytes> bySize) {
        return new SplitKeys(
                bySize,
                sample.halvingKey(),
                sample.hotRow(),
                isWrittenOften ? written.hotEnds() : List.of());
    }

    List<Bytes> quantiles() {
        return sample.quantiles();
    }

    static boolean writes(NodeOperation operation) {
        return operation instanceof Command.Program
                || (operation instanceof Command command && !command.writes().isEmpty());
    }

    static boolean namesRows(NodeOperation operation) {
        return operation instanceof Query.Get
                || ProgramCall.of(operation) != null
                || operation instanceof Query.Scan
                || operation instanceof Query.Slice
                || operation instanceof TransactionQuery.Read
                || operation instanceof Command.ConditionalWrite
                || operation instanceof Command.EvaluatedWrite
                || operation instanceof TransactionCommand.Prepare
                || operation instanceof TransactionCommand.Stage
                || operation instanceof TransactionCommand.Commit;
    }

    private void sample(NodeOperation operation, ShardDescriptor shard) {
        ProgramCall call = ProgramCall.of(operation);
        if (call != null) sampleRow(List.of(call.keys().from()), shard);
        else if (operation instanceof Command block && block.writes() instanceof PackedPuts puts)
            sampleRow(List.of(puts.key((int) below(puts.size()))), shard);
        else if (operation instanceof Command command) sampleRow(command.keys(), shard);
        else if (operation instanceof Query.Get get) sampleRow(get.keys(), shard);
        else if (operation instanceof Query.Scan scan) sampleScan(scan.from(), scan.after(), shard);
        else if (operation instanceof TransactionQuery.Read read) {
            switch (read.target()) {
                case RowsToRead.Keys keys -> sampleRow(keys.keys(), shard);
                case RowsToRead.Page page -> sampleScan(page.keys().from(), page.start(), shard);
                case RowsToRead.Part part ->
                        sampleScan(part.keys().from(), part.span().from(), shard);
                case RowsToRead.Recheck _ -> {}
            }
        }
    }

    private void sampleRow(List<Bytes> named, ShardDescriptor shard) {
        if (named.isEmpty()) return;
        List<Bytes> keys = named.size() == 1 ? named : withoutVersions(named, shard);
        Bytes routingKey = shard.partitioning().routingKey(keys.get((int) below(keys.size())));
        if (shard.range().contains(routingKey)) sample.add(routingKey, true);
    }

    private static List<Bytes> withoutVersions(List<Bytes> keys, ShardDescriptor shard) {
        Bytes ofCopies = shard.range().from().concat(VERSION_MARKER);
        List<Bytes> rows =
                keys.stream()
                        .filter(key -> !key.startsWith(VERSION_MARKER) && !key.startsWith(ofCopies))
                        .toList();
        return rows.isEmpty() ? keys : rows;
    }

    /// A scan of a hash table reads all its shards, so a split would not divide that load.
    private void sampleScan(Bytes from, Bytes position, ShardDescriptor shard) {
        if (shard.partitioning() != Partitioning.RANGE) return;
        Bytes start = position.compareTo(from) > 0 ? position : from;
        if (shard.range().contains(start)) sample.add(start, false);
    }

    /// An irregular number below `bound`: at fixed distances, the sample would see only one
    /// statement of a program that repeats itself. This is Marsaglia's xorshift; it leaves the
    /// node's random streams alone.
    private long below(long bound) {
        scrambled ^= scrambled << 13;
        scrambled ^= scrambled >>> 7;
        scrambled ^= scrambled << 17;
        return (scrambled >>> 1) % bound;
    }
}
