package io.capstan.core.feed;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.FeedSupport;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.KeyRange;
import java.util.Optional;

/// Which tables have a feed, and which cursors can continue it.
public final class FeedRules {
    private FeedRules() {}

    /// Why the table has no feed; empty if it has one.
    public static Optional<Refusal> refusal(TableEntry table) {
        if (table.id().equals(TableId.SYSTEM))
            return refused(ErrorCode.SYSTEM_TABLE, "the system table has no feed; scan it instead");
        return FeedSupport.obstacle(table.policy())
                .flatMap(why ->
                        refused(
                                ErrorCode.FEED_UNSUPPORTED,
                                "table "
                                        + table.name()
                                        + " has no feed: "
                                        + why
                                        + "; use a table with replication=raft, paxos, or"
                                        + " primary_backup with ack=sync"));
    }

    /// Why the table does not answer this poll; empty if it does. Grants are checked for the poll's
    /// keys, so its spans must not lead elsewhere.
    public static Optional<Refusal> refusal(TableEntry table, FeedPoll poll) {
        KeyRange allowed = FeedCursor.routingKeys(table, poll.keys());
        KeyRange asked = poll.range();
        if (!allowed.contains(asked.from()) || FeedSpans.endsAfter(asked.until(), allowed.until()))
            return refused(
                    ErrorCode.MALFORMED,
                    "the cursor reaches beyond the keys of its feed; use a cursor of this table");
        return refusal(table);
    }

    /// Why the options' cursor cannot continue a feed of this table; empty if it can, or if there
    /// is none.
    public static Optional<Refusal> cursorRefusal(
            ClusterId cluster, TableEntry table, FeedOptions options) {
        FeedCursor cursor = options.cursor().orElse(null);
        if (cursor == null) return Optional.empty();
        if (!cursor.cluster().equals(cluster) && !cluster.equals(ClusterId.UNKNOWN))
            return refused(
                    ErrorCode.FEED_ENDED,
                    "the cursor is of another cluster; start a new feed with a first scan");
        if (!cursor.table().equals(table.id()))
            return refused(
                    ErrorCode.FEED_ENDED,
                    "the cursor is of another table than the one that is now called "
                            + table.name()
                            + ". If that was dropped, restored or copied, start a new feed with a"
                            + " first scan");
        if (!options.keys().equals(KeyRange.ALL) && !options.keys().equals(cursor.keys()))
            return refused(
                    ErrorCode.MALFORMED,
                    "the cursor is for the keys "
                            + cursor.keys()
                            + ", not "
                            + options.keys()
                            + "; name the same keys, or none");
        return Optional.empty();
    }
}
