package io.capstan.client.gateway;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.shard.KeyRange;

/// The call with which a restore deletes all keys of a database of Redis in one step, as `FLUSHDB`
/// does. The table stays, and so neither commands nor evictions meet a part of a key.
@Internal
public final class RedisFlush {
    /// The only byte of its arguments.
    public static final int STEP = 5;

    private static final Bytes PARTITION = LoadingMark.KEY.slice(0, Long.BYTES);

    public static final ProgramCall CALL =
            new ProgramCall(
                    RedisDescription.FIRST_PROGRAM,
                    new KeyRange(PARTITION, PARTITION.prefixEnd()),
                    Bytes.wrap(new byte[] {STEP}));

    private RedisFlush() {}
}
