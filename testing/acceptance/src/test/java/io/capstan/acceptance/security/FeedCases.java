package io.capstan.acceptance.security;

import static io.capstan.core.Bytes.utf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Feed;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.net.security.Credentials;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.FeedChange;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// `watch` in a running cluster: what it delivers, who may read it, and how it ends.
abstract class FeedCases {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final SecureCluster cluster;
    private final CapstanClient root;

    FeedCases(SecureCluster cluster) {
        this.cluster = cluster;
        root = cluster.root;
    }

    private Table create(String name) {
        root.createTable(name, Map.of("partitioning", "range", "shards", "1"));
        return root.table(name);
    }

    private static List<FeedChange> take(Feed feed, int count) {
        List<FeedChange> changes = new ArrayList<>();
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (changes.size() < count && System.nanoTime() < end)
            changes.addAll(feed.next(PATIENCE).changes());
        return changes;
    }

    @Test
    void aFeedScansThenFollowsAndResumesFromItsCursor() {
        Table table = create("followed");
        table.put(utf8("a"), utf8("1"));
        FeedOptions options = FeedOptions.DEFAULT.withFirstScan().withPrevious();
        String cursor;
        try (Feed feed = root.watch("followed", options)) {
            assertThat(take(feed, 1)).singleElement().matches(FeedChange::isFromScan);
            cursor = feed.cursor().toString();
        }
        table.delete(utf8("a"));
        try (Feed feed = root.watch("followed", options.withCursor(FeedCursor.parse(cursor)))) {
            FeedChange deletion = take(feed, 1).getFirst();
            assertThat(deletion.row()).isEmpty();
            assertThat(deletion.previous().map(Row::value)).contains(utf8("1"));
        }
    }

    @Test
    void aWaitingPollBringsNothingAfterItsGrantIsRevoked() {
        Table table = create("watched");
        Grant grant = new Grant(Privilege.READ, "watched", utf8("eu/"));
        Credentials watcher = cluster.user("follower");
        cluster.grantThroughEachNode("follower", grant);
        FeedOptions own =
                FeedOptions.DEFAULT
                        .withPrefix(utf8("eu/"))
                        .withResolvedInterval(Duration.ofSeconds(10));
        try (CapstanClient client = cluster.client(watcher);
                Feed feed = client.watch("watched", own)) {
            assertThatThrownBy(() -> client.watch("watched")).hasMessageContaining("CAP-1903");
            table.put(utf8("us/1"), utf8("hidden"));
            table.put(utf8("eu/1"), utf8("seen"));
            assertThat(take(feed, 1)).extracting(FeedChange::key).containsExactly(utf8("eu/1"));
            root.changeRoles(List.of(new RoleChange.RemoveGrant("follower", grant)));
            table.put(utf8("eu/2"), utf8("hidden"));
            assertThatThrownBy(() -> take(feed, 1)).hasMessageContaining("CAP-1903");
        }
    }

    @Test
    void aFeedEndsWithItsTableAndDoesNotContinueInANewOne() {
        create("dropped");
        try (Feed feed = root.watch("dropped")) {
            root.dropTable("dropped");
            create("dropped");
            assertThatThrownBy(() -> take(feed, 1)).hasMessageContaining("CAP-2103");
            FeedOptions resumed = FeedOptions.DEFAULT.withCursor(feed.cursor());
            assertThatThrownBy(() -> root.watch("dropped", resumed))
                    .hasMessageContaining("CAP-2103");
        }
    }

    @Test
    void aFeedEndsWhenItsTableIsRenamedAndResumesUnderTheNewName() {
        Table table = create("sql.first");
        try (Feed feed = root.watch("sql.first")) {
            var renamed =
                    new AdminOperation.RenameTables.Table(table.id(), "sql.first", "sql.second");
            var unused =
                    root.send(
                            TableId.SYSTEM,
                            Consistency.LINEARIZABLE,
                            new AdminOperation.RenameTables(List.of(renamed)));
            assertThatThrownBy(() -> take(feed, 1)).hasMessageContaining("renamed");
            table.put(utf8("a"), utf8("1"));
            try (Feed again =
                    root.watch("sql.second", FeedOptions.DEFAULT.withCursor(feed.cursor()))) {
                assertThat(take(again, 1)).hasSize(1);
            }
        } finally {
            root.dropTable("sql.second");
        }
    }

    @Test
    void aTableThatMayLoseWritesHasNoFeed() {
        root.createTable(
                "lossy", Map.of("replication", "primary_backup", "ack", "async", "shards", "1"));
        assertThatThrownBy(() -> root.watch("lossy"))
                .hasMessageContainingAll("CAP-2102", "failover");
    }

    @Test
    void thePastOfATableBeginsWithItsGrant() {
        Table table = create("masked");
        Credentials late = cluster.user("latecomer");
        table.put(utf8("card"), utf8("number"));
        HybridTime before = table.get(utf8("card")).orElseThrow().version();
        table.put(utf8("card"), utf8("masked"));
        cluster.grantThroughEachNode("latecomer", Grant.on(Privilege.READ, "masked"));
        try (CapstanClient client = cluster.client(late);
                Feed now = client.watch("masked", FeedOptions.DEFAULT.withFirstScan());
                Transaction past = client.begin(TransactionOptions.READ_ONLY)) {
            assertThat(take(now, 1)).hasSize(1);
            assertThatThrownBy(() ->
                            take(
                                    client.watch(
                                            "masked", FeedOptions.DEFAULT.withStartTime(before)),
                                    1))
                    .hasMessageContaining("ever since");
            past.readAt(before);
            assertThatThrownBy(() -> past.get(client.table("masked"), utf8("card")))
                    .hasMessageContaining("ever since");
        }
    }
}
