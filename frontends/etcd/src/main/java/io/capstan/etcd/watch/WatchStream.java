package io.capstan.etcd.watch;

import io.capstan.core.Bytes;
import io.capstan.etcd.call.Call;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.call.Method;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.etcd.message.Watch;
import io.capstan.etcd.message.Watch.CreateRequest;
import io.capstan.etcd.message.Watch.WatchRequest;
import io.capstan.etcd.message.Watch.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One call of `Watch`, with any number of watches.
///
/// Its requests are handled in order, each after a linearizable read of the revision that began
/// after the request had arrived. So a watch from now on never gets a change that was acknowledged
/// before, and a progress report covers all of those.
public final class WatchStream implements Method.Receiver<WatchRequest> {
    /// More watches of one call are refused.
    private static final int MAX_WATCHES = 100_000;

    /// While more requests wait, the client is slowed down.
    private static final int MAX_WAITING_REQUESTS = 4096;

    /// A longer response is sent in fragments, if the watch has asked for that.
    private static final int FRAGMENT_BYTES = 2 << 20;

    private static final long ALL_WATCHES = -1;
    private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

    private final Call call;
    private final Keyspace keyspace;
    private final Watchers watchers;
    private final Predicate<Keys> mayRead;
    private final Map<Long, StreamWatcher> watches = new LinkedHashMap<>();
    private final Runnable reportProgress = this::reportProgress;
    private final List<StreamWatcher> created = new ArrayList<>();
    private List<WatchRequest> waiting = new ArrayList<>();
    private boolean isHandling;
    private long nextId;
    private long highestRevision;
    private long progressRevision;
    private int progressRequests;
    private Runnable cancelTimer;

    public WatchStream(Call call, Keyspace keyspace, Watchers watchers, Predicate<Keys> mayRead) {
        this.call = call;
        this.keyspace = keyspace;
        this.watchers = watchers;
        this.mayRead = mayRead;
        cancelTimer = keyspace.node().loop().schedule(PROGRESS_INTERVAL, this::tick);
        call.exchange().onWritable(this::resume);
        call.onClose(() -> {
            cancelTimer.run();
            watches.values().forEach(watchers::remove);
        });
    }

    @Override
    public void request(WatchRequest request, Bytes encoded) {
        waiting.add(request);
        if (waiting.size() == MAX_WAITING_REQUESTS) call.exchange().pauseBody(true);
        handleWaiting();
    }

    private void handleWaiting() {
        if (isHandling || waiting.isEmpty() || !call.isWritable()) return;
        List<WatchRequest> requests = waiting;
        waiting = new ArrayList<>();
        isHandling = true;
        if (requests.size() >= MAX_WAITING_REQUESTS) call.exchange().pauseBody(false);
        keyspace.runPatiently(call, Step.SUMMARY, Bytes.EMPTY)
                .whenDone(
                        call.then(answer -> {
                            long compacted = answer.as(Answer.Summary.class).compacted();
                            for (WatchRequest request : requests)
                                if (!call.isClosed()) handle(request, compacted);
                            watchers.resumeAll(created);
                            created.clear();
                            reportProgress();
                            isHandling = false;
                            handleWaiting();
                        }));
    }

    private void handle(WatchRequest request, long compacted) {
        long revision = keyspace.seenRevision();
        if (request.progressRequest() != null) {
            progressRequests++;
            progressRevision = revision;
            reportProgress();
        } else if (request.cancelRequest() != null) {
            StreamWatcher watch = watches.get(request.cancelRequest().watchId());
            if (watch != null) watch.cancel(revision, 0, "");
        } else if (request.createRequest() != null) {
            create(request.createRequest(), revision, compacted);
        }
    }

    private void create(CreateRequest request, long revision, long compacted) {
        String refusal = refusal(request);
        if (refusal != null) {
            refuse(call, revision, refusal);
            return;
        }
        long start = request.startRevision() == 0 ? revision + 1 : request.startRevision();
        StreamWatcher watch =
                new StreamWatcher(
                        request.watchId() == 0 ? freeId() : request.watchId(),
                        request,
                        start,
                        compacted);
        call.send(
                revision, new WatchResponse(null, watch.id, true, false, 0, "", false, List.of()));
        if (start < Math.max(0, compacted)) {
            call.send(
                    0,
                    new WatchResponse(
                            null, watch.id, false, true, compacted, "", false, List.of()));
            return;
        }
        watches.put(watch.id, watch);
        watchers.addBehind(watch);
        created.add(watch);
    }

    private @Nullable String refusal(CreateRequest request) {
        if (!mayRead.test(request.keys())) return EtcdError.PERMISSION_DENIED.text();
        if (request.keys().isEmpty()) return "mvcc: watcher range is empty";
        if (request.watchId() != 0 && watches.containsKey(request.watchId()))
            return "mvcc: duplicate watch ID provided on the WatchStream";
        return watches.size() < MAX_WATCHES
                ? null
                : "capstan: a stream holds at most " + MAX_WATCHES + " watches";
    }

    public static void refuse(Call call, long revision, String reason) {
        call.send(
                revision,
                new WatchResponse(null, ALL_WATCHES, true, true, 0, reason, false, List.of()));
    }

    private long freeId() {
        while (watches.containsKey(nextId)) nextId++;
        return nextId++;
    }

    private void resume() {
        handleWaiting();
        watchers.resumeAll(List.copyOf(watches.values()));
        reportProgress();
    }

    /// A report promises that no event up to its revision will follow, so it waits until all
    /// watches are in step.
    private void reportProgress() {
        if (progressRequests == 0 || !call.isWritable()) return;
        for (StreamWatcher watch : watches.values())
            if (watch.phase != Watcher.Phase.IN_STEP) return;
        long revision = watches.isEmpty() ? keyspace.seenRevision() : watchers.revision();
        if (watchers.isDistributing() || revision < Math.max(progressRevision, highestRevision))
            watchers.afterNextPage(reportProgress);
        else for (; progressRequests > 0; progressRequests--) sendProgress(ALL_WATCHES, revision);
    }

    private void sendProgress(long id, long revision) {
        call.send(call.message(revision, 12).number(WatchResponse.WATCH_ID, id));
    }

    /// Also ends the watches whose permission has been revoked.
    private void tick() {
        cancelTimer = keyspace.node().loop().schedule(PROGRESS_INTERVAL, this::tick);
        long revision = watchers.revision();
        for (StreamWatcher watch : List.copyOf(watches.values())) {
            boolean isQuiet =
                    !watch.hasSent
                            && watch.phase == Watcher.Phase.IN_STEP
                            && watch.next <= revision + 1;
            watch.hasSent = false;
            if (!mayRead.test(watch.keys))
                watch.cancel(revision, 0, EtcdError.PERMISSION_DENIED.text());
            else if (isQuiet && watch.request.progressNotify() && call.isWritable())
                sendProgress(watch.id, revision);
        }
    }

    private final class StreamWatcher extends Watcher {
        final long id;
        final CreateRequest request;
        private final long compactedAtStart;
        boolean hasSent;

        StreamWatcher(long id, CreateRequest request, long start, long compactedAtStart) {
            super(new Keys(request.keys().key().compact(), request.keys().end().compact()), start);
            this.id = id;
            this.request = request;
            this.compactedAtStart = compactedAtStart;
        }

        @Override
        protected boolean isWritable() {
            return call.isWritable();
        }

        @Override
        protected void changed(List<EncodedEvent> events, long revision) {
            List<Bytes> part = new ArrayList<>(events.size());
            int bytes = 0;
            for (EncodedEvent event : events) {
                if (request.filters()
                        .contains(event.kv().exists() ? Watch.Filter.NOPUT : Watch.Filter.NODELETE))
                    continue;
                Bytes encoded =
                        event.encoded(
                                request.prevKv() && event.kv().modRevision() > compactedAtStart);
                if (request.fragment()
                        && !part.isEmpty()
                        && bytes + encoded.length() + 64 >= FRAGMENT_BYTES) {
                    send(part, bytes, revision, true);
                    part.clear();
                    bytes = 0;
                }
                part.add(encoded);
                bytes += encoded.length() + 4;
            }
            if (!part.isEmpty()) send(part, bytes, revision, false);
        }

        private void send(List<Bytes> events, int bytes, long revision, boolean isFragment) {
            ProtobufWriter message =
                    call.message(revision, 16 + bytes)
                            .number(WatchResponse.WATCH_ID, id)
                            .number(WatchResponse.FRAGMENT, isFragment ? 1 : 0);
            for (Bytes event : events) message.delimited(WatchResponse.EVENTS, event);
            hasSent = true;
            highestRevision = Math.max(highestRevision, revision);
            call.send(message);
        }

        @Override
        protected void compacted(long revision) {
            cancel(0, revision, "");
        }

        @Override
        protected boolean wantsPrevious() {
            return request.prevKv();
        }

        @Override
        protected void caughtUp() {
            reportProgress();
        }

        void cancel(long revision, long compacted, String reason) {
            watches.remove(id);
            watchers.remove(this);
            call.send(
                    revision,
                    new WatchResponse(null, id, false, true, compacted, reason, false, List.of()));
            reportProgress();
        }
    }
}
