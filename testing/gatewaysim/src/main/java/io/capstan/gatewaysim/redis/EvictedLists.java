package io.capstan.gatewaysim.redis;

import io.capstan.sim.invariant.ViolationCollector;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/// Replaces whole lists of several pages in a memory database that cannot hold them all.
///
/// Laws
/// 1. A list is whole or absent.
/// 2. A list that was replaced, or found absent, never returns.
final class EvictedLists implements Program {
    static final int DATABASE = 1;
    static final String OPTIONS = "durability=memory,max_bytes=128KiB,eviction=lru";

    private static final int KEYS = 40;
    private static final int ELEMENTS = 4;
    private static final int ELEMENT_BYTES = 750;
    private static final int REQUESTS_PER_STEP = 4;

    private final RedisClients clients;

    /// When each list was first known to be stored. Its number is the time at which it was sent.
    private final SortedMap<Long, Long> storedAt = new TreeMap<>();

    private final SortedSet<Long> refused = new TreeSet<>();

    /// For each key: the lists that were stored before this time are gone.
    private final long[] goneBefore = new long[KEYS];

    private final boolean[] wasStored = new boolean[KEYS];

    EvictedLists(RedisClients clients) {
        this.clients = clients;
    }

    @Override
    public void prepare(Runnable done) {
        forEachKey(0, this::write, done);
    }

    private static void forEachKey(
            int first, BiConsumer<Integer, Runnable> request, Runnable done) {
        if (first == KEYS) done.run();
        else request.accept(first, () -> forEachKey(first + 1, request, done));
    }

    @Override
    public void step(Runnable done) {
        repeat(REQUESTS_PER_STEP, done);
    }

    private void repeat(int requests, Runnable done) {
        int key = clients.random.below(KEYS);
        if (requests == 0) done.run();
        else if (clients.random.nextBoolean()) write(key, () -> repeat(requests - 1, done));
        else read(key, () -> repeat(requests - 1, done));
    }

    private void write(int key, Runnable done) {
        long number = clients.nextNumber();
        String push =
                "RPUSH m" + key + (" " + Replies.padded(number, ELEMENT_BYTES)).repeat(ELEMENTS);
        clients.call(
                List.of("SELECT " + DATABASE, "MULTI", "DEL m" + key, push, "EXEC"),
                replies -> {
                    if (Replies.isAnswer(replies.getLast())) stored(key, number);
                    if (Replies.isRefusal(replies.getLast())) refused.add(number);
                    done.run();
                });
    }

    private void stored(int key, long number) {
        storedAt.putIfAbsent(number, clients.nextNumber());
        goneBefore[key] = Math.max(goneBefore[key], number);
        wasStored[key] = true;
    }

    private void read(int key, Runnable done) {
        long begun = clients.nextNumber();
        long limit = goneBefore[key];
        boolean expectsList = wasStored[key];
        clients.call(
                List.of("SELECT " + DATABASE, "LRANGE m" + key + " 0 -1"),
                replies -> {
                    List<Long> found =
                            Replies.items(replies.getLast()).stream().map(Replies::number).toList();
                    if (!found.isEmpty()) {
                        check(key, found, limit);
                    } else if (Replies.isAnswer(replies.getLast())) {
                        goneBefore[key] = Math.max(goneBefore[key], begun);
                        if (expectsList) clients.mark(RedisPlan.Mark.LIST_VANISHED);
                    }
                    done.run();
                });
    }

    private void check(int key, List<Long> found, long limit) {
        long number = found.getFirst();
        clients.check(
                found.equals(Collections.nCopies(ELEMENTS, number)),
                ViolationCollector.LINEARIZABILITY,
                "the list m%s is not whole: %s",
                key,
                found);
        clients.check(
                storedAt.getOrDefault(number, limit) >= limit && !refused.contains(number),
                ViolationCollector.LINEARIZABILITY,
                "m%s has the list %s, which was refused, replaced or gone",
                key,
                number);
        stored(key, number);
    }

    @Override
    public void audit(Runnable done) {
        forEachKey(0, this::read, done);
    }
}
