package io.capstan.redis.session;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.redis.cluster.DatabaseTable;
import io.capstan.redis.command.Words;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/// `INFO`: the fields that clients and job queues read. Capstan's metrics have the rest.
final class Info {
    /// The release of Redis whose commands the port follows. Clients choose their commands by it.
    private static final String REDIS_VERSION = "7.2.4";

    private Info() {}

    static Reply text(String text) {
        return new Reply.Verbatim("txt", Bytes.utf8(text));
    }

    static Promise<Reply> run(Client client, Words words) {
        Set<String> named =
                words.from(1).stream()
                        .map(Texts::word)
                        .collect(Collectors.toCollection(TreeSet::new));
        boolean wantsAll =
                named.isEmpty()
                        || !Collections.disjoint(named, List.of("all", "default", "everything"));
        Predicate<String> isWanted =
                section -> wantsAll || named.contains(section.toLowerCase(Locale.ROOT));
        Promise<List<KeyCounts>> keyspace =
                isWanted.test("Keyspace") || isWanted.test("Stats") || isWanted.test("Memory")
                        ? KeyCounts.read(client)
                        : Promise.of(List.of());
        return keyspace.map(counts -> {
            Map<String, List<String>> sections = sections(client, counts);
            sections.keySet().removeIf(isWanted.negate());
            if (Collections.disjoint(named, List.of("all", "everything", "commandstats")))
                sections.remove("Commandstats");
            return text(
                    sections.entrySet().stream()
                            .map(Info::print)
                            .collect(Collectors.joining("\r\n")));
        });
    }

    private static String print(Map.Entry<String, List<String>> section) {
        StringBuilder text = new StringBuilder("# " + section.getKey() + "\r\n");
        for (String line : section.getValue())
            if (!line.isEmpty()) text.append(line).append("\r\n");
        return text.toString();
    }

    private static Map<String, List<String>> sections(Client client, List<KeyCounts> counts) {
        RedisNode shared = client.shared;
        Duration uptime = Duration.ofMillis(shared.node.loop().wallMillis() - shared.startedMillis);
        String address = client.remote.localAddress();
        Map<String, List<String>> sections = new LinkedHashMap<>();
        sections.put(
                "Server",
                List.of(
                        "redis_version:" + REDIS_VERSION,
                        "server_name:capstan",
                        "redis_mode:standalone",
                        // On every system, since scripts pack a `long` in eight bytes as Redis does
                        // there. Without this line Redisson reads four, as for Windows.
                        "os:Linux",
                        "arch_bits:64",
                        "run_id:" + Bytes.ofLong(shared.runId).hex(),
                        "tcp_port:" + address.substring(address.lastIndexOf(':') + 1),
                        "uptime_in_seconds:" + uptime.toSeconds(),
                        "uptime_in_days:" + uptime.toDays()));
        sections.put(
                "Clients",
                List.of(
                        "connected_clients:" + shared.clients.size(),
                        "blocked_clients:" + clients(shared, each -> each.blocked != null),
                        "pubsub_clients:" + clients(shared, each -> each.subscriber.isActive()),
                        "tracking_clients:" + clients(shared, each -> each.tracking != null)));
        long usedBytes = usedBytes(client, counts);
        sections.put(
                "Memory",
                List.of(
                        "used_memory:" + usedBytes,
                        String.format(
                                Locale.ROOT,
                                "used_memory_human:%.2fM",
                                usedBytes / (double) (1 << 20)),
                        "maxmemory:" + Settings.maxMemory(client),
                        "maxmemory_policy:" + Settings.evictionPolicy(client)));
        sections.put("Persistence", List.of("loading:0"));
        sections.put(
                "Stats",
                List.of(
                        "total_connections_received:" + shared.connections,
                        "total_commands_processed:" + shared.statistics.commands(),
                        "total_error_replies:" + shared.statistics.errors(),
                        "tracking_total_keys:" + shared.trackedKeys.keys(),
                        "tracking_total_items:" + shared.trackedKeys.pairs(),
                        "keyspace_hits:" + shared.statistics.lookups.hits(),
                        "keyspace_misses:" + shared.statistics.lookups.misses(),
                        "expired_keys:" + sinceReset(shared, counts, KeyCounts::expired),
                        "evicted_keys:" + sinceReset(shared, counts, KeyCounts::evicted)));
        sections.put("Replication", List.of("role:master", "connected_slaves:0"));
        sections.put("Commandstats", shared.statistics.commandLines());
        sections.put("Errorstats", shared.statistics.errorLines());
        sections.put("Cluster", List.of("cluster_enabled:0"));
        sections.put("Keyspace", counts.stream().map(KeyCounts::line).toList());
        return sections;
    }

    /// In a memory database, only that counts, as it does for `maxmemory`.
    private static long usedBytes(Client client, List<KeyCounts> counts) {
        DatabaseTable selected = client.database.table();
        return counts.stream()
                .filter(each -> selected.memory().isEmpty() || each.database() == selected.number())
                .mapToLong(KeyCounts::usedBytes)
                .sum();
    }

    private static long clients(RedisNode shared, Predicate<Client> isCounted) {
        return shared.clients.values().stream().filter(isCounted).count();
    }

    /// A restore can take a database's count below that of the last `CONFIG RESETSTAT`.
    private static long sinceReset(
            RedisNode shared, List<KeyCounts> counts, ToLongFunction<KeyCounts> count) {
        long sum = 0;
        for (KeyCounts now : counts) {
            KeyCounts then = shared.countsAtReset.get(now.database());
            sum +=
                    Math.max(
                            0,
                            count.applyAsLong(now) - (then == null ? 0 : count.applyAsLong(then)));
        }
        return sum;
    }
}
