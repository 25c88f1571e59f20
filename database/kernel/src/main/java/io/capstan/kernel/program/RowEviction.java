package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.ProgramCall;
import java.util.List;

/// How a gateway's rows leave a full memory table if they depend on each other. The leader deletes
/// none itself. It proposes this call, whose program deletes whole objects.
@Internal
@FunctionalInterface
public interface RowEviction {
    /// `victims`: the keys of the rows that are next in the order of eviction. The program may keep
    /// them, and delete others. Those that it keeps move to the end of that order.
    ProgramCall callFor(List<Bytes> victims);
}
