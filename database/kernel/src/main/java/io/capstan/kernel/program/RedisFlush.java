package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.ProgramCall;

/// The call with which a restore deletes all keys of a database of Redis in one step, as `FLUSHDB`
/// does. The table stays, and so neither commands nor evictions meet a part of a key.
@Internal
public final class RedisFlush {
    /// The only byte of its arguments.
    public static final int STEP = 5;

    public static final ProgramCall CALL =
            new ProgramCall(
                    ShardPrograms.FIRST_OF_REDIS,
                    Partitions.around(LoadingMark.KEY),
                    Bytes.wrap(new byte[] {STEP}));

    private RedisFlush() {}
}
