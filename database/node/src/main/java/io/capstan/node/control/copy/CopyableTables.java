package io.capstan.node.control.copy;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.util.Optional;

/// Which tables can be the source of a copy, whatever its policy is to be.
public final class CopyableTables {

    /// No SQL database has an empty name. The sagas are in such a table.
    private static final String INTERNAL_PREFIX = "sql..";

    private CopyableTables() {}

    /// Why the table cannot be copied; empty if it can.
    public static Optional<Refusal> refusal(TableEntry table, boolean hasDirectory) {
        if (table.id().equals(TableId.SYSTEM))
            return Refusal.refused(ErrorCode.SYSTEM_TABLE, "the system table cannot be altered");
        if (table.name().startsWith(INTERNAL_PREFIX))
            return Refusal.refused(
                    ErrorCode.SYSTEM_TABLE,
                    "table '" + table.name() + "' belongs to the cluster, and cannot be copied");
        Optional<String> why =
                hasDirectory
                        ? Optional.of("which would drop its directory")
                        : FeedSupport.obstacle(table.policy())
                                .map(reason -> "and the table has no feed to copy from: " + reason);
        return why.map(reason ->
                new Refusal(
                        ErrorCode.IMPOSSIBLE_POLICY,
                        "this change needs a copy of table '"
                                + table.name()
                                + "', "
                                + reason
                                + "; create another table with the new policy, and copy the rows with capstan kv export and kv import"));
    }
}
