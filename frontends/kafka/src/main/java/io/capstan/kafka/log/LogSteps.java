package io.capstan.kafka.log;

import io.capstan.client.Promise.Nothing;
import io.capstan.core.Bytes;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Rejection;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.Suspect;
import io.capstan.kernel.program.HistoryEpoch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The steps that change a partition. Each names the incarnation of its topic, so that it never
/// reaches a later topic of that name.
public final class LogSteps {
    private LogSteps() {}

    /// Creates the partition, or gives it newer rules. False if it belongs to another topic.
    ///
    /// @param recovery the time of a recovery since the topic's creation, or 0. A partition that is
    ///   missing may have been lost in that, so it begins in that epoch.
    @Step.Kind(number = 1, mode = Step.Mode.FREEING)
    public record Install(LogRules rules, long recovery) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            Optional<Log.State> found = Log.stateOf(slot);
            if (found.isEmpty() && recovery > slot.epoch().value())
                slot.rows().put(HistoryEpoch.key(slot.prefix()), Bytes.ofLong(recovery));
            Log log =
                    found.map(state -> new Log(slot, state))
                            .orElseGet(() -> Log.empty(slot, rules));
            if (log.rules.incarnation() != rules.incarnation()) return false;
            if (log.rules.revision() < rules.revision()) log.rules = rules;
            if (log.storedBytes > 0) log.expireAt(slot.nowMillis());
            log.save();
            return true;
        }
    }

    /// Closes the partition for the nodes that have not heard of its topic's deletion yet.
    @Step.Kind(number = 2, mode = Step.Mode.FREEING)
    public record Retire(long incarnation) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            log.rules = new LogRules(Log.RETIRED, 0, -1, -1, 0, 0);
            log.save();
            return Nothing.NOTHING;
        }
    }

    /// `transaction` is as in [Marker], or 0.
    public record Entry(Batch batch, long transaction) {}

    /// `start` and `revision` are the partition's.
    public record Appended(Code code, long offset, long maxTimestamp, long start, long revision) {}

    @Step.Kind(number = 3, mode = Step.Mode.WRITE)
    public record Append(long incarnation, List<Entry> entries) implements Step<List<Appended>> {
        @Override
        public List<Appended> run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            List<Appended> results = new ArrayList<>();
            for (Entry entry : entries) results.add(append(log, entry));
            log.save();
            return results;
        }

        private static Appended append(Log log, Entry entry) {
            try {
                Producers.Sent sent = new Producers(log).append(entry.batch, entry.transaction);
                return new Appended(
                        Code.NONE,
                        sent.offset(),
                        sent.maxTimestamp(),
                        log.start,
                        log.rules.revision());
            } catch (Rejection rejection) {
                return new Appended(rejection.code(), -1, -1, log.start, log.rules.revision());
            }
        }

        @Override
        public int bytes() {
            return entries.stream().mapToInt(entry -> 16 + entry.batch.bytes().length()).sum();
        }
    }

    @Step.Kind(number = 4, mode = Step.Mode.FREEING)
    public record Mark(long incarnation, Marker marker) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            new Producers(log).end(marker);
            log.save();
            return Nothing.NOTHING;
        }
    }

    /// It does nothing if the marker has come meanwhile.
    @Step.Kind(number = 7, mode = Step.Mode.FREEING)
    public record AbortOrphan(long incarnation, Suspect orphan) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            return new Mark(incarnation, orphan.abortIn(slot)).run(slot);
        }
    }

    /// Hides the records below an offset, or all of them for -1, and gives the new start.
    @Step.Kind(number = 5, mode = Step.Mode.FREEING)
    public record Trim(long incarnation, long offset) implements Step<Long> {
        @Override
        public Long run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            Code.OFFSET_OUT_OF_RANGE.unless(offset >= -1 && offset <= log.end);
            log.start = Math.max(log.start, offset == -1 ? log.end : offset);
            log.expireAt(slot.nowMillis());
            log.save();
            return log.start;
        }
    }

    /// The partition's deadline.
    @Step.Kind(number = 6, mode = Step.Mode.DEADLINE)
    public record Expire(long incarnation) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            log.expire();
            log.save();
            return Nothing.NOTHING;
        }
    }
}
