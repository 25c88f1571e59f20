package io.capstan.kafka.transaction;

import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.time.HybridTime;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Producer;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The steps on a transactional id; see [Coordinator].
public final class TransactionSteps {
    /// One query gives no more ids.
    private static final int MAX_LISTED = 64;

    private TransactionSteps() {}

    /// For a producer that is only idempotent. Any slot can run it.
    @Step.Kind(number = 30, mode = Step.Mode.FREEING)
    public record NewProducer() implements Step<Producer> {
        @Override
        public Producer run(Slot slot) {
            return Coordinator.newProducer(slot);
        }
    }

    /// `asker` is what the client has been so far. The result is empty if a transaction must be
    /// finished first.
    @Step.Kind(number = 31, mode = Step.Mode.FREEING)
    public record Initialize(String id, int timeoutMillis, Optional<Producer> asker)
            implements Step<Optional<Producer>> {
        @Override
        public Optional<Producer> run(Slot slot) {
            Optional<Coordinator> known = Coordinator.find(slot, id);
            return known.isPresent()
                    ? known.get().initialize(timeoutMillis, asker)
                    : Optional.of(Coordinator.create(slot, id, timeoutMillis));
        }
    }

    /// Opens a transaction unless one is open, adds to it, and gives its number.
    @Step.Kind(number = 32, mode = Step.Mode.FREEING)
    public record Enlist(String id, Producer producer, List<Participant> participants)
            implements Step<Long> {
        @Override
        public Long run(Slot slot) {
            return Coordinator.of(slot, id).enlist(producer, participants);
        }

        @Override
        public int bytes() {
            return participants.stream().mapToInt(each -> 8 + each.name().length()).sum();
        }
    }

    /// Gives each participant the number of the open transaction, or 0 if it is not in that.
    @Step.Kind(number = 33, mode = Step.Mode.QUERY)
    public record Verify(String id, Producer producer, List<Participant> participants)
            implements Step<List<Long>> {
        @Override
        public List<Long> run(Slot slot) {
            return Coordinator.of(slot, id).verify(producer, participants);
        }
    }

    /// Stores the outcome, and gives what the client is from now on.
    @Step.Kind(number = 34, mode = Step.Mode.FREEING)
    public record End(String id, Producer producer, boolean commits, boolean raisesEpoch)
            implements Step<Producer> {
        @Override
        public Producer run(Slot slot) {
            return Coordinator.of(slot, id).end(producer, commits, raisesEpoch);
        }
    }

    public record Ending(Marker marker, List<Participant> participants) {}

    /// The markers that may still be missing.
    @Step.Kind(number = 35, mode = Step.Mode.QUERY)
    public record ReadEnding(String id) implements Step<Optional<Ending>> {
        @Override
        public Optional<Ending> run(Slot slot) {
            return Coordinator.find(slot, id).flatMap(Coordinator::ending);
        }
    }

    /// All participants have this marker.
    @Step.Kind(number = 36, mode = Step.Mode.FREEING)
    public record Complete(String id, Marker marker) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Coordinator.find(slot, id).ifPresent(coordinator -> coordinator.complete(marker));
            return Nothing.NOTHING;
        }
    }

    /// The ids after this one whose transaction has timed out, or has lost the node that was ending
    /// it.
    @Step.Kind(number = 37, mode = Step.Mode.QUERY)
    public record ListOverdue(String after) implements Step<List<String>> {
        @Override
        public List<String> run(Slot slot) {
            Bytes all = slot.key('u', Bytes.EMPTY);
            List<String> ids = new ArrayList<>();
            slot.scan(
                    all,
                    slot.key('u', Bytes.utf8(after + '\0')),
                    Coordinator.Due.class,
                    (key, due) -> {
                        if (due.millis() <= slot.nowMillis())
                            ids.add(key.slice(all.length(), key.length()).utf8());
                        return ids.size() < MAX_LISTED;
                    });
            return ids;
        }
    }

    public record Unfinished(String id, Marker marker) {}

    /// The next ids after this one whose transaction is open, or may lack a marker.
    @Step.Kind(number = 39, mode = Step.Mode.QUERY)
    public record ListUnfinished(String after) implements Step<List<Unfinished>> {
        @Override
        public List<Unfinished> run(Slot slot) {
            slot.requireOpen();
            Bytes all = slot.key('u', Bytes.EMPTY);
            List<Unfinished> found = new ArrayList<>();
            slot.scan(
                    all,
                    slot.key('u', Bytes.utf8(after + '\0')),
                    Coordinator.Due.class,
                    (key, _) -> {
                        String id = key.slice(all.length(), key.length()).utf8();
                        found.add(new Unfinished(id, Coordinator.of(slot, id).marker()));
                        return found.size() < MAX_LISTED && !slot.hasDoneEnough();
                    });
            return found;
        }
    }

    /// Remembers the name for as long as a partition remembers producers.
    @Step.Kind(number = 60, mode = Step.Mode.FREEING)
    public record NoteDeletedTopic(String name) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            slot.requireOpen();
            slot.rows()
                    .put(
                            slot.key('x', Bytes.utf8(name)),
                            Bytes.EMPTY,
                            new Expiry.After(Producer.MEMORY));
            return Nothing.NOTHING;
        }
    }

    /// A recent restore or recovery may have removed a topic of any name.
    @Step.Kind(number = 61, mode = Step.Mode.QUERY)
    public record WasTopicDeleted(String name) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            return slot.rows().get(slot.key('x', Bytes.utf8(name))).isPresent()
                    || (!slot.epoch().equals(HybridTime.ZERO)
                            && slot.nowMillis() - slot.epoch().millis()
                                    < Producer.MEMORY.toMillis());
        }
    }

    @Step.Kind(number = 38, mode = Step.Mode.FREEING)
    public record AbortIfOverdue(String id) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Coordinator.find(slot, id).ifPresent(Coordinator::abortIfOverdue);
            return Nothing.NOTHING;
        }
    }
}
