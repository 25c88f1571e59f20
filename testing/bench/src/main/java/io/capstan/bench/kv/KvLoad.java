package io.capstan.bench.kv;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.Command;
import java.time.Duration;
import java.util.Locale;

/// The load of every measurement.
///
/// - `level`, `replicaCount`: consistency level and number of replicas of every operation.
/// - `valueBytes`: the size of every value, 1 to 1 MiB (the cluster refuses larger ones).
/// - `keys`: the number of keys, 1 to [#MAX_KEYS]; each operation draws one of them.
/// - `warmup`, `measured`: results count if they arrive in the second of these periods.
/// - `bySecond`: whether each whole second is also measured by itself.
/// - `seed`: determines keys and values.
/// - `rows`: how many keys each put writes.
public record KvLoad(
        LoadOperation operation,
        Consistency level,
        ReplicaCount replicaCount,
        int valueBytes,
        int keys,
        Duration warmup,
        Duration measured,
        boolean bySecond,
        long seed,
        int rows) {

    /// All keys are kept in memory, so that none has to be built while time is measured.
    public static final int MAX_KEYS = 10_000_000;

    public static final int MAX_ROWS = Command.MAX_PARTS;

    /// The operation that every slot repeats.
    public enum LoadOperation {
        PUT,
        GET,
        TXN_ONE_SHARD,
        TXN_TWO_SHARDS,
        TXN_TWO_SHARDS_3PC,
        TXN_READ,
        TXN_COUNTER;

        public boolean isTransaction() {
            return this != PUT && this != GET;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    public KvLoad {
        Invariant.check(valueBytes >= 1, "values of %s bytes", valueBytes);
        Invariant.check(keys >= 1 && keys <= MAX_KEYS, "%s keys", keys);
        Invariant.check(
                !warmup.isNegative() && measured.isPositive(), "%s and %s", warmup, measured);
    }
}
