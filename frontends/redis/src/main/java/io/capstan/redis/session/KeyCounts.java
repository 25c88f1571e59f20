package io.capstan.redis.session;

import io.capstan.client.Promise;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.redis.cluster.DatabaseLink;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// What one database tells `INFO`. The last two count from the creation of its table.
record KeyCounts(
        int database, long usedBytes, long keys, long expiring, long expired, long evicted) {
    /// Clients send `INFO` when they connect, so it leaves out a database that takes longer.
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /// Those of the databases that the client may read.
    static Promise<List<KeyCounts>> read(Client client) {
        List<DatabaseLink> readable =
                client.shared.databases.stream()
                        .filter(each ->
                                each.exists()
                                        && client.has(
                                                Grant.on(Privilege.READ, each.table().name())))
                        .toList();
        return Promise.all(readable, database -> read(client, database))
                .map(all -> all.stream().flatMap(Optional::stream).toList());
    }

    private static Promise<Optional<KeyCounts>> read(Client client, DatabaseLink database) {
        Promise<Reply> sizes =
                database.submitter()
                        .call(
                                client.user(),
                                client.readMode(),
                                List.of(Texts.bytes(SessionSteps.SIZES)));
        Promise<Long> used = database.table().usedBytes();
        return client.shared.within(
                PATIENCE,
                sizes.then(reply -> used.map(bytes -> Optional.of(of(database, bytes, reply)))),
                Optional.empty());
    }

    private static KeyCounts of(DatabaseLink database, long usedBytes, Reply reply) {
        long[] sizes =
                ((Reply.Array) reply)
                        .items().stream().mapToLong(item -> ((Reply.Int) item).value()).toArray();
        return new KeyCounts(
                database.table().number(), usedBytes, sizes[0], sizes[1], sizes[2], sizes[3]);
    }

    /// Empty for a database without keys.
    String line() {
        return keys == 0
                ? ""
                : "db" + database + ":keys=" + keys + ",expires=" + expiring + ",avg_ttl=0";
    }
}
