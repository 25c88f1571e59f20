package io.capstan.client.net;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The table of a [Feed], under the name by which the program knows it. A feed follows a table's
/// id. So once the name means another table, or none, the feed must end: it would miss the writes
/// that others make under that name.
final class FeedTable {
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

    private final ClientEventLoop connection;
    private final EventLoopPort port;
    private final TableEntry table;
    private final Consumer<CapstanException> end;
    private boolean isChecking;

    FeedTable(
            ClientEventLoop connection,
            EventLoopPort port,
            TableEntry table,
            Consumer<CapstanException> end) {
        this.connection = connection;
        this.port = port;
        this.table = table;
        this.end = end;
    }

    void startChecks() {
        isChecking = true;
        checkLater();
    }

    void stopChecks() {
        isChecking = false;
    }

    private void checkLater() {
        port.schedule(CHECK_INTERVAL, () -> check(Consistency.EVENTUAL));
    }

    /// A node's copy of the catalog may be older than the table, so its word alone ends nothing.
    private void check(Consistency level) {
        if (connection.isClosed()) end.accept(clientClosed());
        if (!isChecking) return;
        port.submit(
                new ClientRequest(
                        TableId.SYSTEM,
                        ShardId.NONE,
                        List.of(level),
                        Requests.get(CatalogKeys.table(table.name())),
                        TraceContext.NONE,
                        port.requestDeadline()),
                outcome -> {
                    if (!hasLostName(outcome)) checkLater();
                    else if (level instanceof Consistency.Linearizable) end.accept(lostName());
                    else check(Consistency.LINEARIZABLE);
                });
    }

    private boolean hasLostName(NodeOutcome outcome) {
        return outcome instanceof Outcome.Done done
                && CapstanClient.first(done)
                        .filter(row -> ClusterCatalog.table(row).id().equals(table.id()))
                        .isEmpty();
    }

    /// The error for a refusal that has ended the feed.
    CapstanException explain(Refusal refusal) {
        return refusal.code() == ErrorCode.UNKNOWN_TABLE
                ? lostName()
                : CapstanException.of(refusal);
    }

    private CapstanException lostName() {
        return ended(
                "the table was dropped, renamed, or replaced by another. After a"
                        + " renaming, watch the new name with this feed's cursor; otherwise start"
                        + " a new feed with a first scan");
    }

    CapstanException feedClosed() {
        return ended("it was closed; watch again with its cursor");
    }

    CapstanException clientClosed() {
        return ended("its client was closed; watch again with its cursor");
    }

    private CapstanException ended(String why) {
        return CapstanException.refused(
                ErrorCode.FEED_ENDED, "the feed of table " + table.name() + " has ended: " + why);
    }

    CapstanException notOpened(Optional<String> obstacle) {
        return CapstanException.refused(
                ErrorCode.NO_ANSWER,
                "not all shards of table "
                        + table.name()
                        + " accepted the feed in time"
                        + obstacle.map(why -> ": " + why).orElse("; check `capstan status`"));
    }
}
