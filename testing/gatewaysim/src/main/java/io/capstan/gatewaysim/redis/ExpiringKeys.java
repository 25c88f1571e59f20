package io.capstan.gatewaysim.redis;

import io.capstan.redis.resp.Reply;
import io.capstan.sim.invariant.ViolationCollector;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Sets each key once with a short life, and reads it through several nodes around its end.
///
/// Laws
/// 1. A key that was found expired never returns, whatever the clock of the next leader says.
/// 2. In the end all have expired.
final class ExpiringKeys implements Program {
    private static final int READS = 4;

    private final RedisClients clients;
    private final List<String> keys = new ArrayList<>();
    private final SortedSet<String> expired = new TreeSet<>();

    ExpiringKeys(RedisClients clients) {
        this.clients = clients;
    }

    @Override
    public void step(Runnable done) {
        String key = "expiring" + clients.nextNumber();
        long lifeMillis = clients.random.between(20, 400);
        clients.call(
                "SET " + key + " 1 PX " + lifeMillis,
                reply -> {
                    if (Replies.isAnswer(reply)) keys.add(key);
                    clients.after(lifeMillis / 2, () -> poll(READS, done));
                });
    }

    private void poll(int reads, Runnable done) {
        if (reads == 0 || keys.isEmpty()) done.run();
        else
            read(
                    keys.getLast(),
                    () -> clients.after(clients.random.below(100), () -> poll(reads - 1, done)));
    }

    private void read(String key, Runnable done) {
        boolean hadExpired = expired.contains(key);
        clients.call(
                "GET " + key,
                reply -> {
                    if (reply instanceof Reply.Null) expired.add(key);
                    clients.check(
                            !(hadExpired && reply instanceof Reply.Bulk),
                            ViolationCollector.LINEARIZABILITY,
                            "the expired key %s has returned",
                            key);
                    done.run();
                });
    }

    @Override
    public void audit(Runnable done) {
        if (keys.isEmpty()) done.run();
        else
            read(
                    keys.getLast(),
                    () -> {
                        if (expired.contains(keys.getLast())) keys.removeLast();
                        clients.after(20, () -> audit(done));
                    });
    }
}
