package io.capstan.redis.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.policy.MemoryOptions;
import io.capstan.redis.cluster.DatabaseLink;
import io.capstan.redis.cluster.Errors;
import io.capstan.redis.command.Words;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.resp.Glob;
import io.capstan.redis.resp.RedisError;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.RequestReader;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.serving.access.Users;
import io.capstan.serving.session.User;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// `CONFIG`: the settings of Redis that clients read or set.
///
/// `notify-keyspace-events` is stored in each database. The sizes at which Redis changes an
/// encoding are accepted, because scripts set them, but Capstan has no use for them.
final class Settings {
    private static final String NOTIFICATIONS = "notify-keyspace-events";

    /// A new database is used after so long, even if the one with its setting does not answer.
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private final SortedMap<String, Long> encodingSizes = new TreeMap<>();

    Settings() {
        for (String encoding : List.of("listpack", "ziplist")) {
            for (String type : List.of("hash", "zset")) {
                encodingSizes.put(
                        type + "-max-" + encoding + "-entries", type.equals("hash") ? 512L : 128L);
                encodingSizes.put(type + "-max-" + encoding + "-value", 64L);
            }
            encodingSizes.put("list-max-" + encoding + "-size", -2L);
        }
        encodingSizes.put("list-compress-depth", 0L);
        encodingSizes.put("set-max-intset-entries", 512L);
        encodingSizes.put("set-max-listpack-entries", 128L);
        encodingSizes.put("set-max-listpack-value", 64L);
        encodingSizes.put("stream-node-max-bytes", 4096L);
        encodingSizes.put("stream-node-max-entries", 100L);
    }

    static long maxMemory(Client client) {
        return client.database.table().memory().map(MemoryOptions::share).orElse(0L);
    }

    static String evictionPolicy(Client client) {
        return switch (client.database
                .table()
                .memory()
                .map(MemoryOptions::eviction)
                .orElse(MemoryOptions.Eviction.NONE)) {
            case LRU -> "allkeys-lru";
            case FIFO -> "allkeys-fifo";
            case NONE -> "noeviction";
        };
    }

    /// `CONFIG SET` accepts only the values that these have already.
    private static SortedMap<String, Reply> fixed(Client client) {
        SortedMap<String, Reply> all = new TreeMap<>();
        all.put("appendonly", Reply.of(maxMemory(client) == 0 ? "yes" : "no"));
        all.put("appendfsync", Reply.of("always"));
        all.put("databases", Reply.of(Integer.toString(DatabaseLink.DATABASES)));
        all.put("maxmemory", Reply.of(Long.toString(maxMemory(client))));
        all.put("maxmemory-policy", Reply.of(evictionPolicy(client)));
        all.put("proto-max-bulk-len", Reply.of(Integer.toString(RequestReader.MAX_REQUEST_BYTES)));
        all.put("save", Reply.of(""));
        all.put("timeout", Reply.of("0"));
        return all;
    }

    Promise<Reply> get(Client client, Words words) {
        SortedMap<String, Reply> all = fixed(client);
        encodingSizes.forEach((name, size) -> all.put(name, Reply.of(size.toString())));
        all.put(NOTIFICATIONS, Reply.of(""));
        List<Bytes> patterns =
                words.from(2).stream()
                        .map(word -> Texts.bytes(Texts.word(word)))
                        .distinct()
                        .toList();
        all.keySet()
                .removeIf(name ->
                        patterns.stream()
                                .noneMatch(pattern ->
                                        Glob.matches(pattern, Texts.bytes(name), _ -> {})));
        boolean mayRead = client.has(Grant.on(Privilege.READ, client.database.table().name()));
        if (!mayRead) all.remove(NOTIFICATIONS);
        if (!all.containsKey(NOTIFICATIONS)) return Promise.of(reply(all));
        return client.call(Database.Mode.QUERY, SessionSteps.NOTIFICATIONS, List.of())
                .map(setting -> {
                    all.put(NOTIFICATIONS, setting);
                    return reply(all);
                });
    }

    private static Reply reply(SortedMap<String, Reply> settings) {
        List<Reply> items = new ArrayList<>();
        settings.forEach((name, value) -> items.addAll(List.of(Reply.of(name), value)));
        return new Reply.MapOf(items);
    }

    Promise<Reply> set(Client client, Words words) {
        if (words.size() % 2 != 0) throw RedisError.arity("config|set");
        client.require(Privilege.WRITE, client.database, Bytes.EMPTY);
        SortedMap<String, Long> sizes = new TreeMap<>();
        SortedMap<String, Reply> fixed = fixed(client);
        List<Bytes> notifications = List.of();
        for (int i = 2; i < words.size(); i += 2) {
            if (words.word(i).equals(NOTIFICATIONS)) notifications = List.of(words.get(i + 1));
            else if (encodingSizes.containsKey(words.word(i)))
                sizes.put(words.word(i), words.integer(i + 1));
            else if (!Reply.of(words.word(i + 1)).equals(fixed.get(words.word(i))))
                throw RedisError.of(
                        "Unsupported CONFIG parameter: "
                                + Texts.quoted(words.get(i))
                                + "; a database's policy is changed with: capstan table alter "
                                + client.database.table().name());
        }
        Promise<Reply> stored =
                notifications.isEmpty()
                        ? Promise.of(Reply.OK)
                        : setNotifications(client, notifications.getFirst());
        return stored.map(_ -> {
            encodingSizes.putAll(sizes);
            return Reply.OK;
        });
    }

    /// In the selected database, and then in the others that the user may write.
    private static Promise<Reply> setNotifications(Client client, Bytes setting) {
        return store(client.database, client.user(), setting)
                .then(stored ->
                        client.shared
                                .createdDatabases()
                                .then(created ->
                                        Promise.all(
                                                created,
                                                each ->
                                                        !each.equals(client.database)
                                                                        && client.has(
                                                                                Grant.on(
                                                                                        Privilege
                                                                                                .WRITE,
                                                                                        each.table()
                                                                                                .name()))
                                                                ? store(
                                                                        each,
                                                                        client.user(),
                                                                        setting)
                                                                : Promise.of(stored)))
                                .map(_ -> stored)
                                .recover(
                                        RedisError.class,
                                        error -> {
                                            throw new RedisError(
                                                    Errors.UNKNOWN
                                                            + " only the selected database certainly has the setting: "
                                                            + error.reply().text());
                                        }));
    }

    /// Gives a new database the notifications of the first other one.
    static Promise<Reply> inherit(RedisNode shared, DatabaseLink created) {
        DatabaseLink source =
                shared.databases.stream()
                        .filter(each -> each.exists() && !each.equals(created))
                        .findFirst()
                        .orElse(null);
        if (source == null) return Promise.of(Reply.OK);
        Promise<Reply> copied =
                source.submitter()
                        .call(
                                Users.ANYONE,
                                Database.Mode.QUERY,
                                List.of(Texts.bytes(SessionSteps.NOTIFICATIONS)))
                        .then(reply ->
                                reply instanceof Reply.Bulk(Bytes setting) && !setting.isEmpty()
                                        ? store(created, Users.ANYONE, setting)
                                        : Promise.of(reply));
        return shared.within(PATIENCE, copied, Reply.OK);
    }

    private static Promise<Reply> store(DatabaseLink database, User user, Bytes setting) {
        return database.submitter()
                .call(
                        user,
                        Database.Mode.COMMAND,
                        List.of(Texts.bytes(SessionSteps.NOTIFICATIONS), setting));
    }
}
