package io.capstan.etcd.watch;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.etcd.call.Keyspace;
import io.capstan.etcd.keyspace.Answer;
import io.capstan.etcd.keyspace.Step;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.watch.Watcher.Phase;
import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.serving.cluster.EventFollower;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// All watchers of this node. While there are any, it follows the history with one [EventFollower],
/// and passes each revision to those that are in step.
///
/// A watcher whose client does not read falls behind, and holds no memory. Later it catches up from
/// the recent revisions that the node keeps, or reads the history for itself.
///
/// Invariants
/// 1. A watcher gets a revision only if it is not before [Watcher#next], which then passes it.
/// 2. A watcher that is in step has got all its changes up to [#revision].
public final class Watchers {
    /// Older revisions are forgotten.
    private static final long MAX_RECENT_BYTES = 8 << 20;

    /// A watcher that would need more memory for one revision, or half of the node's budget, ends
    /// as if that revision were compacted. Its client then reads the keys anew.
    private static final long MAX_REVISION_BYTES = 240 << 20;

    /// More watchers wait for their turn to read.
    private static final int MAX_READING = 8;

    /// After so many messages for one page, the rest of its revisions share one message per
    /// watcher.
    private static final int MAX_SEPARATE_MESSAGES = 64;

    /// Watchers that catch up from memory get about so much in one step.
    private static final int CATCH_UP_BYTES = 256 << 10;

    private static final Duration WAIT = Duration.ofSeconds(1);

    private final Keyspace keyspace;
    private final WatcherIndex index = new WatcherIndex();
    private final TreeMap<Long, Revision> recent = new TreeMap<>();
    private final Set<Watcher> awaitingTurn = new LinkedHashSet<>();
    private final Set<Runnable> awaitingRevision = new LinkedHashSet<>();
    private @Nullable HistoryReader history;
    private long recentFrom;
    private long recentBytes;
    private int reading;
    private boolean isDistributing;

    public Watchers(Keyspace keyspace) {
        this.keyspace = keyspace;
    }

    /// How far the node has followed the history.
    long revision() {
        return history == null ? keyspace.seenRevision() : history.revision();
    }

    /// If so, watchers that are in step have not got all of [#revision] yet.
    boolean isDistributing() {
        return isDistributing;
    }

    /// Runs the task once, when [#revision] may have risen.
    void afterNextPage(Runnable task) {
        awaitingRevision.add(task);
    }

    public void add(Watcher watcher) {
        addBehind(watcher);
        resume(watcher);
    }

    /// It gets nothing until it is resumed.
    void addBehind(Watcher watcher) {
        index.add(watcher);
        if (history == null) followAfter(Math.max(1, keyspace.seenRevision()));
    }

    public void remove(Watcher watcher) {
        if (watcher.phase == Phase.ENDED) return;
        watcher.phase = Phase.ENDED;
        index.remove(watcher);
        awaitingTurn.remove(watcher);
        if (index.isEmpty()) history = null;
        if (index.isEmpty()) forgetRecent();
    }

    private void forgetRecent() {
        recent.clear();
        recentBytes = 0;
    }

    private void followAfter(long revision) {
        history = new HistoryReader(revision + 1);
        recentFrom = revision + 1;
        forgetRecent();
        new EventFollower(keyspace.node().loop(), new AllChanges(history)).followAfter(revision);
    }

    /// The history from one revision on, until the node begins anew at another.
    private final class AllChanges implements EventFollower.Source {
        private final HistoryReader reader;

        AllChanges(HistoryReader reader) {
            this.reader = reader;
        }

        @Override
        public boolean isNeeded() {
            return reader.equals(history);
        }

        /// The reader also knows the place within the next revision.
        @Override
        public Promise<EventFollower.Reading> readAfter(long revision) {
            var request = new Answer.ChangesRequest(reader.next(), Keys.ALL, true, true);
            return keyspace.awaitChanges(request, WAIT).map(this::readingOf);
        }

        private EventFollower.Reading readingOf(Answer answer) {
            if (!isNeeded() || answer.kind() == Answer.Kind.BUSY)
                return EventFollower.NoPage.NOTHING_NEW;
            if (!answer.isDone()) return EventFollower.NoPage.FAILED;
            Answer.Changes page = answer.as(Answer.Changes.class);
            // A deletion of any size is one revision. Each watcher reads its own part of a long
            // one.
            if (page.compacted() != 0 || reader.partialBytes() > MAX_RECENT_BYTES)
                return new EventFollower.Page(answer.revision(), () -> skipTo(answer.revision()));
            return new EventFollower.Page(
                    page.next().revision() - 1, () -> followed(reader.add(page)));
        }

        @Override
        public void eventsWereLost() {
            endAll();
        }
    }

    private void skipTo(long revision) {
        List<Watcher> all = index.all();
        for (Watcher each : all) if (each.phase == Phase.IN_STEP) fallBehind(each, revision() + 1);
        followAfter(revision);
        all.forEach(this::resume);
        pageEnded();
    }

    private void followed(List<Revision> revisions) {
        isDistributing = true;
        deliver(() -> {
            revisions.forEach(this::remember);
            distribute(revisions);
        });
        isDistributing = false;
        pageEnded();
    }

    private void pageEnded() {
        List<Runnable> tasks = List.copyOf(awaitingRevision);
        awaitingRevision.clear();
        tasks.forEach(Runnable::run);
    }

    /// If a delivery dies halfway, nobody knows who has missed what. So all watchers end as after a
    /// compaction, and their clients read the keys anew.
    private void deliver(Runnable delivery) {
        try {
            delivery.run();
        } catch (RuntimeException | OutOfMemoryError defect) {
            endAll();
            keyspace.node().loop().reportDefect(defect);
        }
    }

    private void endAll() {
        long next = revision() + 1;
        List<Watcher> all = index.all();
        all.forEach(this::remove);
        all.forEach(watcher -> watcher.compacted(next));
    }

    private void remember(Revision revision) {
        recent.put(revision.number(), revision);
        recentBytes += revision.bytes();
        while (recentBytes > MAX_RECENT_BYTES) {
            Revision oldest = Objects.requireNonNull(recent.pollFirstEntry()).getValue();
            recentBytes -= oldest.bytes();
            recentFrom = oldest.number() + 1;
        }
    }

    private void distribute(List<Revision> revisions) {
        List<Watcher> concerned = new ArrayList<>();
        int messages = 0;
        for (Revision revision : revisions) {
            for (EncodedEvent event : revision.events())
                index.forEach(event.kv().key(), watcher -> collect(watcher, event, concerned));
            messages += concerned.size();
            if (messages > MAX_SEPARATE_MESSAGES
                    && revision.number() < revisions.getLast().number()) continue;
            for (Watcher watcher : concerned) sendCollected(watcher, revision.number());
            concerned.clear();
        }
    }

    private static void collect(Watcher watcher, EncodedEvent event, List<Watcher> concerned) {
        if (watcher.phase != Phase.IN_STEP || event.kv().modRevision() < watcher.next) return;
        if (watcher.unsent.isEmpty()) {
            watcher.unsent = new ArrayList<>();
            concerned.add(watcher);
        }
        watcher.unsent.add(event);
    }

    private static void sendCollected(Watcher watcher, long revision) {
        List<EncodedEvent> events = watcher.unsent;
        watcher.unsent = List.of();
        if (watcher.phase != Phase.IN_STEP) return;
        if (watcher.isWritable()) send(watcher, events, revision, revision);
        else fallBehind(watcher, events.getFirst().kv().modRevision());
    }

    private static void fallBehind(Watcher watcher, long firstMissed) {
        watcher.phase = Phase.BEHIND;
        watcher.next = Math.max(watcher.next, firstMissed);
    }

    private static void send(
            Watcher watcher, List<EncodedEvent> events, long through, long current) {
        watcher.next = Math.max(watcher.next, through + 1);
        if (!events.isEmpty()) watcher.changed(events, current);
    }

    /// Lets a watcher that is behind catch up, as far as its client reads.
    public void resume(Watcher watcher) {
        if (watcher.phase != Phase.BEHIND) return;
        resumeAll(List.of(watcher));
        if (watcher.phase == Phase.IN_STEP) watcher.caughtUp();
    }

    /// The same for watchers of one client, without [Watcher#caughtUp]. They share one pass over
    /// the recent revisions: thousands of passes would stop the node's loop for seconds.
    void resumeAll(List<? extends Watcher> ofOneClient) {
        List<Watcher> behind = new ArrayList<>();
        for (Watcher each : ofOneClient) if (advanceToRecent(each)) behind.add(each);
        WatcherIndex group = new WatcherIndex();
        behind.forEach(group::add);
        while (!behind.isEmpty()) {
            deliver(() -> sendRecent(behind, group));
            behind.removeIf(each -> !advanceToRecent(each));
        }
    }

    /// Returns whether the watcher can get recent revisions now. Otherwise it takes its next step.
    private boolean advanceToRecent(Watcher watcher) {
        if (watcher.phase != Phase.BEHIND) return false;
        if (watcher.next > revision()) {
            watcher.phase = Phase.IN_STEP;
        } else if (!watcher.isWritable()) {
            return false;
        } else if (watcher.next >= recentFrom) {
            return true;
        } else if (reading < MAX_READING) {
            reading++;
            watcher.phase = Phase.READING;
            read(watcher, new HistoryReader(watcher.next));
        } else {
            awaitingTurn.add(watcher);
        }
        return false;
    }

    /// The oldest changes go first, so no watcher starves.
    private void sendRecent(List<Watcher> behind, WatcherIndex group) {
        Map<Watcher, List<EncodedEvent>> missed = new LinkedHashMap<>();
        long from = behind.stream().mapToLong(each -> each.next).min().orElseThrow();
        long[] bytes = {0};
        long through = revision();
        for (Revision revision : recent.tailMap(from).values()) {
            if (bytes[0] > CATCH_UP_BYTES) {
                through = revision.number() - 1;
                break;
            }
            for (EncodedEvent event : revision.events())
                group.forEach(
                        event.kv().key(),
                        watcher -> {
                            if (revision.number() < watcher.next) return;
                            missed.computeIfAbsent(watcher, _ -> new ArrayList<>()).add(event);
                            bytes[0] += event.bytes();
                        });
        }
        for (Watcher watcher : behind) {
            List<EncodedEvent> events = missed.getOrDefault(watcher, List.of());
            if (watcher.phase == Phase.BEHIND && (events.isEmpty() || watcher.isWritable()))
                send(watcher, events, through, revision());
        }
    }

    private void read(Watcher watcher, HistoryReader reader) {
        Bytes request =
                Protobuf.encode(
                        new Answer.ChangesRequest(
                                reader.next(), watcher.keys, watcher.wantsPrevious(), false));
        MemoryAccount held = keyspace.node().memory().openAccount();
        if (reader.partialBytes() > 0 && !held.tryTake(reader.partialBytes())) {
            keyspace.retryLater(() -> endTurn(watcher));
            return;
        }
        keyspace.run(keyspace.node().cluster(), Step.CHANGES, request)
                .whenDone(answer -> {
                    held.close();
                    if (watcher.phase == Phase.ENDED) endTurn(watcher);
                    else if (answer.isDone()) wasRead(watcher, reader, answer);
                    else keyspace.retryLater(() -> endTurn(watcher));
                });
    }

    private void wasRead(Watcher watcher, HistoryReader reader, Answer answer) {
        Answer.Changes page = answer.as(Answer.Changes.class);
        long maxBytes = Math.min(MAX_REVISION_BYTES, keyspace.node().memory().limitBytes() / 2);
        if (page.compacted() != 0 || reader.partialBytes() > maxBytes) {
            remove(watcher);
            watcher.compacted(
                    page.compacted() != 0 ? page.compacted() : reader.next().revision() + 1);
        } else {
            List<EncodedEvent> events =
                    reader.add(page).stream()
                            .flatMap(revision -> revision.events().stream())
                            .toList();
            if (reader.revision() < watcher.next && watcher.next <= answer.revision()) {
                read(watcher, reader);
                return;
            }
            deliver(() -> send(watcher, events, reader.revision(), answer.revision()));
        }
        endTurn(watcher);
    }

    private void endTurn(Watcher watcher) {
        reading--;
        if (watcher.phase == Phase.READING) watcher.phase = Phase.BEHIND;
        awaitingTurn.add(watcher);
        while (reading < MAX_READING && !awaitingTurn.isEmpty()) {
            Watcher first = awaitingTurn.iterator().next();
            awaitingTurn.remove(first);
            resume(first);
        }
    }
}
