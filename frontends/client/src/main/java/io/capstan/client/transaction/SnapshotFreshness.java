package io.capstan.client.transaction;

import io.capstan.core.id.TableId;
import java.util.List;

/// Makes the snapshots of a transaction include every commit that was acknowledged before they
/// began. See database/design/snapshots.md. Only for a client whose node has the same program.
public interface SnapshotFreshness {
    /// How the next reads get there.
    enum Method {
        /// Not at all.
        NONE,
        /// Each read looks for later changes of its own rows. It can
        /// [fail][TransactionFailure#staleSnapshot].
        CHECK_READS,
        /// The leaders of all tables are asked before the first read.
        ASK_LEADERS
    }

    Method method();

    /// The names of the tables that the snapshot may read.
    List<String> tables();

    /// A hint that saves a request.
    boolean seemsSplit(TableId table);

    /// Whether the tables probably have leaders that are much further away than those of the reads.
    default boolean hasDistantLeaders() {
        return false;
    }
}
