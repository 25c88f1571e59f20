package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.core.version.VersionedRow;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Predicate;

/// The newest ballot of each register among the versions that a proposer's lookup may have missed,
/// because they were not durable when it began. An entry stays until it is durable and its register
/// has no operation, so the limits of the log and of operations bound their number.
final class RecentVersions {
    private record RecentVersion(HybridTime ballot, long index) {}

    private final Map<Bytes, RecentVersion> byKey = new LinkedHashMap<>();

    void appended(Command.Merge merge, long index) {
        for (VersionedRow row : merge.rows())
            for (RowVersion version : row.versions())
                byKey.put(
                        row.key(),
                        new RecentVersion(
                                HybridTime.max(newestBallot(row.key()), version.stamp()), index));
    }

    HybridTime newestBallot(Bytes key) {
        RecentVersion recent = byKey.get(key);
        return recent == null ? HybridTime.ZERO : recent.ballot();
    }

    void forgetDurable(long durableIndex, Predicate<Bytes> hasOperation) {
        byKey.entrySet()
                .removeIf(each ->
                        each.getValue().index() <= durableIndex
                                && !hasOperation.test(each.getKey()));
    }
}
