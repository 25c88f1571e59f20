package io.capstan.core.request;

import io.capstan.core.Internal;
import java.util.Locale;

/// The errors that a user can encounter. A number never changes its meaning. The place where an
/// error occurs writes its message, because only it knows what happened to what. The texts here
/// describe the kind of error in general.
public enum ErrorCode {
    NO_LEADER(
            1101,
            ErrorCategory.NO_MAJORITY,
            "The shard has no leader at the moment, or none was found. An election takes seconds.",
            "Retry. If the error persists, `capstan status` shows which nodes are down."),
    NO_QUORUM(
            1102,
            ErrorCategory.NO_MAJORITY,
            "Too few replicas of the shard are reachable to form a majority.",
            "Restart the missing nodes, or read with consistency=eventual, which needs"
                    + " one replica."),
    OVERLOADED(
            1103,
            ErrorCategory.OVERLOADED,
            "Too many requests are waiting, so this one was not accepted.",
            "Retry later, or send fewer requests at once."),
    SHARD_MOVED(
            1104,
            ErrorCategory.REPLICA_UNAVAILABLE,
            "The key or shard has moved away from the node that received the request.",
            "Retry. Clients look up the new location automatically."),
    DISK_STALLED(
            1105,
            ErrorCategory.REPLICA_UNAVAILABLE,
            "The disk or store of the node is too slow at the moment.",
            "Retry. If the error persists, measure the disk with `capstan doctor`."),
    DISK_FULL(
            1106,
            ErrorCategory.NO_SPACE,
            "The disk of the shard's leader, or of most of its members, is full. Reads and"
                    + " deletions still work.",
            "Delete rows, drop tables or free disk space there. Writes then resume automatically."),
    REPLICA_FAILED(
            1107,
            ErrorCategory.REPLICA_UNAVAILABLE,
            "The replica stopped because it found its own state to be inconsistent.",
            "Retry, and replace the node. Its log describes what it found."),
    EXPIRED(
            1108,
            ErrorCategory.TIMED_OUT,
            "The request's deadline passed before it was carried out. It had no effect.",
            "Send a new request with a longer deadline."),
    FORGOTTEN(
            1109,
            ErrorCategory.TIMED_OUT,
            "The request is so old that the shard no longer knows whether it was carried out.",
            "Read the current value, then decide whether to write again."),
    NODE_STOPS(
            1110,
            ErrorCategory.REPLICA_UNAVAILABLE,
            "The node is still starting, or about to stop.",
            "Retry with another node. Clients do so automatically."),
    CLOCK_AHEAD(
            1111,
            ErrorCategory.UNAVAILABLE,
            Retry.AFTER_CHECK,
            "The client's clock is so far ahead that its write would override later writes.",
            "Correct the client's clock, then retry."),
    CONTEXT_AHEAD(
            1112,
            ErrorCategory.NO_MAJORITY,
            Retry.AFTER_CHECK,
            "The context of the write names writes that none of the queried replicas knows.",
            "Read the row again, and write with the context of that answer."),
    NO_ANSWER(
            1113,
            ErrorCategory.TIMED_OUT,
            Retry.SAFE,
            "None of the nodes answered in time.",
            "Check that the nodes are running and that their addresses are correct."),
    RATE_LIMITED(
            1114,
            ErrorCategory.OVERLOADED,
            "The user or table sends more requests than an operator has allowed.",
            "Send fewer, and retry after the time in the message. `capstan limit list` shows the"
                    + " limits."),
    LEVEL_UNPROVEN(
            1201,
            ErrorCategory.REPLICA_UNAVAILABLE,
            "No replica could prove in time that its answer has the requested consistency level.",
            "Retry, set a longer deadline, or read at a weaker level."),
    LEVEL_UNAVAILABLE(
            1202,
            ErrorCategory.INVALID,
            "The table does not support this level, or no longer has the versions of this time.",
            "Use a level from the table's guarantee card: `capstan table show`."),
    BELOW_FLOOR(
            1203,
            ErrorCategory.INVALID,
            "The level is weaker than the table allows.",
            "Use the table's consistency_floor or a stronger level."),
    HISTORY_LOST(
            1205,
            ErrorCategory.UNAVAILABLE,
            Retry.NEVER,
            "The session has seen data that no replica of the shard holds any more, or its token"
                    + " is invalid.",
            "Start a new session and check the data: what this session saw is lost."),
    UNKNOWN_TABLE(
            1301,
            ErrorCategory.MISSING_TABLE,
            "No table has this name.",
            "`capstan table list` shows the existing tables."),
    TABLE_EXISTS(
            1302,
            ErrorCategory.INVALID,
            "A table with this name already exists.",
            "Choose another name, or drop the existing table."),
    IMPOSSIBLE_POLICY(
            1303,
            ErrorCategory.INVALID,
            "The table's options contradict each other, or this release does not support them.",
            "Use the nearest valid option, which the message names."),
    NOT_ENOUGH_NODES(
            1304,
            ErrorCategory.INVALID,
            Retry.AFTER_CHECK,
            "The table needs more replicas than the cluster has nodes.",
            "Start more nodes, or create the table with fewer replicas."),
    SYSTEM_TABLE(
            1305,
            ErrorCategory.INVALID,
            "The system table is reserved for the cluster's own metadata.",
            "Create a table for your data."),
    UNKNOWN_NODE(
            1306,
            ErrorCategory.INVALID,
            "The cluster has no node with this name or id, or the node was removed.",
            "`capstan node list` shows the existing nodes."),
    NODE_BUSY(
            1307,
            ErrorCategory.UNAVAILABLE,
            Retry.AFTER_CHECK,
            "Another job is moving replicas from or to this node.",
            "Wait until the job has ended; `capstan node list` shows it."),
    NODE_UNFIT(
            1308,
            ErrorCategory.UNAVAILABLE,
            Retry.AFTER_CHECK,
            "The node cannot replace the other: it is not alive, or it holds the same shards.",
            "Choose a node that is alive and has just joined."),
    ALTER_REFUSED(
            1309,
            ErrorCategory.UNAVAILABLE,
            Retry.AFTER_CHECK,
            "The table's policy or its shards cannot change now; the message says why.",
            "Check `capstan table show`, `capstan shard list` and `capstan status`, then retry."),
    KEY_TOO_LARGE(
            1401,
            ErrorCategory.TOO_LARGE,
            "A key exceeds the limit in the message.",
            "Use a shorter key."),
    VALUE_TOO_LARGE(
            1402,
            ErrorCategory.TOO_LARGE,
            "A value, or the whole request, exceeds the limit in the message.",
            "Store the value in parts, or split the request."),
    SEVERAL_SHARDS(
            1403,
            ErrorCategory.UNAVAILABLE,
            Retry.NEVER,
            "The keys of the request belong to several shards.",
            "Send one request for each shard."),
    TOO_MANY_PARTS(
            1404,
            ErrorCategory.TOO_LARGE,
            "The request has more keys or conditions than the limit in the message.",
            "Split the request."),
    MALFORMED(
            1405,
            ErrorCategory.INVALID,
            "The request is invalid.",
            "Fix the field named in the message."),
    CONTEXT_REFUSED(
            1406,
            ErrorCategory.INVALID,
            "The context of the write is damaged, belongs to another row, or is not used by this"
                    + " table.",
            "Read the row again, and write with the context of that answer."),
    TOO_MANY_SIBLINGS(
            1407,
            ErrorCategory.TOO_LARGE,
            Retry.AFTER_CHECK,
            "The row already has the maximum number of concurrent values.",
            "Read the row, merge its values, and write the result with the context of that read."),
    SEVERAL_VALUES(
            1408,
            ErrorCategory.INVALID,
            "The row has several concurrent values, but the request expects one.",
            "Read all values, merge them, and write the result with the context of that read."),
    WRONG_TYPE(
            1409,
            ErrorCategory.INVALID,
            Retry.AFTER_CHECK,
            "The key or field is a counter, register, set or map, and the update is for another type.",
            "Use another key or field, or delete this one first."),
    VALUE_FULL(
            1410,
            ErrorCategory.TOO_LARGE,
            Retry.AFTER_CHECK,
            "The set, map or register would exceed the size in the message, or the counter 64 bits.",
            "Remove something, or spread the value over several keys."),
    MEMBER_CHANGE_REFUSED(
            1501,
            ErrorCategory.UNAVAILABLE,
            Retry.AFTER_CHECK,
            "The shard cannot change its members now, usually because another change is in"
                    + " progress.",
            "Check `capstan shard list`, then retry."),
    TRANSFER_REFUSED(
            1502,
            ErrorCategory.UNAVAILABLE,
            Retry.AFTER_CHECK,
            "Leadership could not be transferred to that replica.",
            "Check in `capstan status` that the replica is up and caught up, then retry."),
    NOT_OF_THIS_CLUSTER(
            1601,
            ErrorCategory.INVALID,
            "The node belongs to another cluster.",
            "Check the configured addresses."),
    INCOMPATIBLE_VERSION(
            1602,
            ErrorCategory.INVALID,
            "The two sides use incompatible versions.",
            "Upgrade one side; the message names both versions."),
    NODE_REMOVED(
            1603,
            ErrorCategory.REPLICA_UNAVAILABLE,
            "The node was removed from the cluster and no longer serves requests.",
            "Retry with another node. Clients do so automatically."),
    TOO_SLOW(
            1604,
            ErrorCategory.UNAVAILABLE,
            "The peer did not send or read data in time, so the connection was closed.",
            "Reconnect. If the error persists, check the network between the two sides."),
    NO_SUCH_PAGE(
            1701,
            ErrorCategory.INVALID,
            "The admin port has no such page, or no data for the requested id.",
            "Use /console, /livez, /readyz, /servingz, /safe-to-stop, /status, /metrics or /traces/ID."),
    WRONG_METHOD(
            1702,
            ErrorCategory.INVALID,
            "This page of the admin port does not support the HTTP method.",
            "Use GET. Only clients use POST, to add their part to /traces/ID."),
    NOT_READY(
            1703,
            ErrorCategory.UNAVAILABLE,
            "The node is not serving requests yet, or is about to stop.",
            "Wait. If the error persists, `capstan status` shows what is missing."),
    NOT_SAFE_TO_STOP(
            1704,
            ErrorCategory.UNAVAILABLE,
            "If this node stopped, a shard would lose its majority.",
            "Wait until the other replicas are up, or move replicas to other nodes."),
    NODE_SILENT(
            1705,
            ErrorCategory.UNAVAILABLE,
            "The process runs, but the node in it does not respond.",
            "Wait. If the error persists, read the node's log and restart the node."),
    CONSOLE_FORBIDDEN(
            1706,
            ErrorCategory.DENIED,
            Retry.NEVER,
            "The node's settings do not allow this request to the web console.",
            "The message names the setting or header that would allow it."),
    TRANSACTION_CONFLICT(
            1801,
            ErrorCategory.CONFLICT,
            "Another transaction changed rows that this one depends on. Nothing was written.",
            "Run the transaction again; `transact` does so automatically."),
    DEADLOCK(
            1802,
            ErrorCategory.CONFLICT,
            "Transactions waited for each other's locks, and the youngest was rolled back.",
            "Run the transaction again, and lock rows in the same order everywhere."),
    ROW_LOCKED(
            1803,
            ErrorCategory.CONFLICT,
            Retry.AFTER_CHECK,
            "Another transaction holds the row, and this one did not wait, or not long enough.",
            "Retry later. `capstan txn list` shows who holds the row."),
    TRANSACTION_TOO_LARGE(
            1804,
            ErrorCategory.TOO_LARGE,
            "The transaction exceeds the limit in the message. Nothing was written.",
            "Split it into several transactions."),
    TRANSACTION_ENDED(
            1805,
            ErrorCategory.INTERRUPTED,
            "The transaction has already committed or was rolled back.",
            "Begin a new transaction."),
    NOT_TRANSACTIONAL(
            1806,
            ErrorCategory.INVALID,
            "The table has no single order of writes, so it cannot take part in a transaction.",
            "Use a table with replication=raft, or access the table outside the transaction."),
    COMMIT_INTERRUPTED(
            1807,
            ErrorCategory.INTERRUPTED,
            Retry.SAFE,
            "A shard or the coordinator did not answer in time. Nothing was written.",
            "Run the transaction again. If the error persists, check `capstan status`."),
    TLS_FAILED(
            1901,
            ErrorCategory.DENIED,
            "One side does not use TLS 1.3, or does not accept the other's certificate.",
            "Name the cluster's certificates with --certs; `capstan cert show` checks them."),
    LOGIN_FAILED(
            1902,
            ErrorCategory.DENIED,
            "The client has not proved that it is a user of the cluster.",
            "Check the user's name, and its certificate or password."),
    PERMISSION_DENIED(
            1903,
            ErrorCategory.DENIED,
            "The user lacks a privilege that the request needs.",
            "Ask an administrator for the privilege that the message names."),
    UNKNOWN_ROLE(
            1904,
            ErrorCategory.INVALID,
            "No user or role has this name.",
            "`capstan user list` shows the existing users and roles."),
    ROLE_EXISTS(
            1905,
            ErrorCategory.INVALID,
            "A user or role with this name already exists.",
            "Choose another name, or drop the existing one."),
    UNKNOWN_SAGA(
            2001,
            ErrorCategory.INVALID,
            "No saga has this id. A saga is removed seven days after its end.",
            "`capstan saga list` shows the existing sagas."),
    SAGA_EXISTS(
            2002,
            ErrorCategory.INVALID,
            "A saga with this id has another definition, input or owner.",
            "Choose another id."),
    INVALID_SAGA(
            2003,
            ErrorCategory.INVALID,
            "The saga or its input cannot be used. No step has run.",
            "Correct what the message names."),
    SAGA_CANNOT_CHANGE(
            2004,
            ErrorCategory.INVALID,
            Retry.AFTER_CHECK,
            "In its present state the saga cannot be resumed or compensated.",
            "`capstan saga show` shows how far it has come."),
    FEED_BEHIND(
            2101,
            ErrorCategory.INVALID,
            "The feed has fallen so far behind that changes which it still needs may be gone.",
            "Start a new feed with a first scan. A longer version_age allows longer pauses."),
    FEED_UNSUPPORTED(
            2102,
            ErrorCategory.INVALID,
            "The table's replication cannot keep the promises of a feed.",
            "Use a table whose guarantee card offers a feed: `capstan table show`."),
    FEED_ENDED(
            2103,
            ErrorCategory.INVALID,
            "The feed was closed, or its table was dropped, renamed or replaced.",
            "Watch again with the cursor if it is still the same table, else with a first scan.");

    /// Whether the same request may be sent again.
    public enum Retry {
        /// The same request may be sent again unchanged.
        SAFE,
        /// The request may be sent again once the cause has been removed.
        AFTER_CHECK,
        /// The same request would be refused again.
        NEVER
    }

    private final int number;
    private final ErrorCategory category;
    private final Retry retry;
    private final String meaning;
    private final String advice;

    ErrorCode(int number, ErrorCategory category, String meaning, String advice) {
        this(number, category, category.usualRetry, meaning, advice);
    }

    ErrorCode(int number, ErrorCategory category, Retry retry, String meaning, String advice) {
        this.number = number;
        this.category = category;
        this.retry = retry;
        this.meaning = meaning;
        this.advice = advice;
    }

    public int number() {
        return number;
    }

    @Internal
    public ErrorCategory category() {
        return category;
    }

    public Retry retry() {
        return retry;
    }

    /// What the error means in general, in one or two sentences.
    public String meaning() {
        return meaning;
    }

    /// What the user should do.
    public String advice() {
        return advice;
    }

    /// `CAP-1102`.
    @Override
    public String toString() {
        return String.format(Locale.ROOT, "CAP-%04d", number);
    }
}
