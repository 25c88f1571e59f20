package io.capstan.bench.kv;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.transaction.CommitProtocol;
import java.util.List;
import java.util.function.Consumer;

/// A write batch of two different random keys: always in one shard, or always in two.
final class TwoWritesCall implements BenchCall {
    private final Table table;
    private final Bytes value;
    private final boolean spansShards;
    private final CommitProtocol protocol;
    private final List<List<Bytes>> keysByShard;

    TwoWritesCall(
            Table table,
            List<ShardDescriptor> shards,
            BenchRows rows,
            boolean spansShards,
            CommitProtocol protocol) {
        this.protocol = protocol;
        this.table = table;
        this.value = rows.value();
        this.spansShards = spansShards;
        this.keysByShard =
                shards.stream()
                        .filter(shard -> shard.table().equals(table.id()))
                        .map(rows::keysIn)
                        .filter(keys -> keys.size() >= (spansShards ? 1 : 2))
                        .toList();
        if (keysByShard.isEmpty())
            throw CapstanException.refused(
                    ErrorCode.MALFORMED, "no shard holds two of the keys; use more --keys");
        if (spansShards && keysByShard.size() == 1)
            throw CapstanException.refused(
                    ErrorCode.MALFORMED,
                    "all keys are in one shard; use a hash table with --shards 3, or more --keys");
    }

    @Override
    public void start(CapstanClient session, Randomness random, Consumer<String> completed) {
        int shard = random.below(keysByShard.size());
        List<Bytes> keys = keysByShard.get(shard);
        int first = random.below(keys.size());
        Bytes second =
                spansShards
                        ? random.pick(pickOther(keysByShard, shard, random))
                        : pickOther(keys, first, random);
        session.batch()
                .put(table, keys.get(first), value)
                .put(table, second, value)
                .useCommitProtocol(protocol)
                .commitAsync()
                .whenComplete((_, failure) -> completed.accept(BenchCall.errorOf(failure)));
    }

    private static <T> T pickOther(List<T> all, int excluded, Randomness random) {
        return all.get((excluded + 1 + random.below(all.size() - 1)) % all.size());
    }
}
