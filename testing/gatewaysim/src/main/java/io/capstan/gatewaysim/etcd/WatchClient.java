package io.capstan.gatewaysim.etcd;

import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.etcd.message.Watch.WatchResponse;
import io.capstan.sim.gateway.HttpCall;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/// One watch that moves from node to node, resumes where it was, asks for progress, and at times
/// does not read.
///
/// Each message must hold exactly the changes of its keys from where the last one ended, through a
/// whole revision. A progress report must skip none, and cover what was answered before its
/// request.
final class WatchClient {
    private final EtcdClients clients;
    private final ObservedHistory history;
    private final KeyClients writers;
    private final Keys keys;
    private final boolean isObserver;
    private final ArrayDeque<Long> progressAsked = new ArrayDeque<>();

    /// 0 stands for now.
    private long next;

    private boolean isStopped;

    /// The observer is the one whose events make up the history.
    WatchClient(
            EtcdClients clients,
            ObservedHistory history,
            KeyClients writers,
            Keys keys,
            boolean isObserver) {
        this.clients = clients;
        this.history = history;
        this.writers = writers;
        this.keys = keys;
        this.isObserver = isObserver;
        next = isObserver ? 2 : 0;
    }

    boolean hasPassed(long revision) {
        return next > revision;
    }

    void stop() {
        isStopped = true;
    }

    void connect() {
        if (isStopped) return;
        if (!isObserver && clients.random.chance(0.2))
            next = clients.random.nextBoolean() ? 0 : clients.random.between(1, history.last());
        progressAsked.clear();
        long answered = clients.answered();
        var request =
                new Watch.CreateRequest(
                        keys.key(), keys.end(), next, true, List.of(), true, 0, false);
        clients.open("/etcdserverpb.Watch/Watch", new Watch.WatchRequest(request, null, null))
                .ifPresentOrElse(
                        call -> {
                            call.within(
                                            clients.run.world(),
                                            Duration.ofMillis(clients.random.between(500, 8_000)))
                                    .onData(message ->
                                            received(
                                                    call,
                                                    Protobuf.decode(WatchResponse.class, message),
                                                    answered))
                                    .onOver(_ ->
                                            clients.after(
                                                    clients.random.between(
                                                            1, isObserver ? 100 : 1_500),
                                                    this::connect));
                            act(call);
                        },
                        () -> clients.after(200, this::connect));
    }

    private void act(HttpCall call) {
        if (call.isOver()) return;
        if (!isObserver) call.setReading(clients.random.chance(0.7));
        if (clients.random.chance(0.5)) {
            progressAsked.add(clients.answered());
            call.sendMessage(
                    Protobuf.encode(new Watch.WatchRequest(null, null, new Header.Empty())));
        }
        clients.after(clients.random.between(20, 900), () -> act(call));
    }

    private void received(HttpCall call, WatchResponse message, long answeredAtStart) {
        long revision = Header.revisionOf(message.header());
        if (call.isOver() || isStopped) return;
        if (message.created()) {
            check(
                    revision >= answeredAtStart,
                    "was created at revision "
                            + revision
                            + " after "
                            + answeredAtStart
                            + " had been answered");
            if (next == 0) next = revision + 1;
            else if (next <= revision) clients.mark(EtcdPlan.Mark.WATCH_RESUMED);
        } else if (message.canceled()) {
            long compacted = message.compactRevision();
            check(
                    next < compacted && compacted <= writers.compacted(),
                    "was cancelled as compacted at " + compacted);
            clients.mark(EtcdPlan.Mark.WATCH_COMPACTED);
            next = compacted;
            call.cancel();
        } else if (message.events().isEmpty()) {
            long least = Math.max(next - 1, message.watchId() == -1 ? progressAsked.remove() : 0);
            check(
                    revision >= least,
                    "reports progress to " + revision + " instead of at least " + least);
            clients.mark(EtcdPlan.Mark.WATCH_PROGRESSED);
            advance(List.of(), revision);
        } else {
            advance(message.events(), kvOf(message.events().getLast()).modRevision());
        }
    }

    private void advance(List<Watch.Event> events, long last) {
        long first = next;
        List<KeyValue> got = events.stream().map(WatchClient::kvOf).toList();
        next = last + 1;
        if (isObserver)
            got.stream()
                    .collect(
                            Collectors.groupingBy(
                                    KeyValue::modRevision, LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .forEach(history::add);
        history.whenReached(
                last,
                () -> {
                    List<KeyValue> due = history.changes(keys, first, last);
                    if (!got.equals(due))
                        check(
                                false,
                                "got "
                                        + got
                                        + " for the revisions "
                                        + first
                                        + " to "
                                        + last
                                        + " instead of "
                                        + due);
                    events.forEach(this::checkPrevious);
                });
    }

    private void checkPrevious(Watch.Event event) {
        KeyValue kv = kvOf(event);
        KeyValue due =
                history.keys(Keys.only(kv.key()), kv.modRevision() - 1).stream()
                        .findFirst()
                        .orElse(null);
        boolean mayLack = event.prevKv() == null && kv.modRevision() <= writers.compacted();
        if (!mayLack && !Objects.equals(event.prevKv(), due))
            check(false, "got " + event + ", whose previous value is " + due);
    }

    private static KeyValue kvOf(Watch.Event event) {
        return Objects.requireNonNull(event.kv());
    }

    private void check(boolean holds, String story) {
        clients.check(holds, ViolationCollector.FEED, "the watch on %s %s", keys, story);
    }
}
