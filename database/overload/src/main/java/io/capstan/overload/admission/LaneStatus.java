package io.capstan.overload.admission;

import io.capstan.core.id.TableId;

/// A lane that limits, delays or refuses requests.
///
/// - `limit`: the most requests in service; 0 if there is no such limit.
/// - `serviceMillis`: the recent mean time from admission to answer.
public record LaneStatus(
        TableId table,
        LaneKind kind,
        int waiting,
        long longestWaitMillis,
        int limit,
        long serviceMillis,
        boolean isShedding) {}
