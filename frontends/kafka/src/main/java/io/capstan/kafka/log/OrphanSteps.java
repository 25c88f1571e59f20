package io.capstan.kafka.log;

import io.capstan.client.Promise.Nothing;
import io.capstan.core.time.HybridTime;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Marker;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import java.util.List;

/// A restore or recovery can leave a transaction open in a partition although its coordinator has
/// ended it, or does not know it. No marker would come, and `read_committed` would never get past
/// it.
public final class OrphanSteps {
    /// Younger transactions are not worth a question to the coordinators.
    private static final long MIN_AGE_MILLIS = 10_000;

    private OrphanSteps() {}

    /// `epoch` is the partition's.
    public record Suspect(long epoch, Marker abort) {}

    /// The transactions that have been open for long.
    @Step.Kind(number = 23, mode = Step.Mode.QUERY)
    public record ListSuspects(long incarnation) implements Step<List<Suspect>> {
        @Override
        public List<Suspect> run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            return log.open.stream()
                    .filter(each ->
                            slot.nowMillis() - new HybridTime(each.transaction()).millis()
                                    >= MIN_AGE_MILLIS)
                    .map(each ->
                            new Suspect(
                                    log.epoch.value(),
                                    new Marker(each.producer(), each.transaction(), false)))
                    .toList();
        }
    }

    /// It does nothing if the marker has come meanwhile. After a further restore, the coordinator
    /// may know the transaction again.
    @Step.Kind(number = 24, mode = Step.Mode.FREEING)
    public record Abort(long incarnation, Suspect orphan) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Code.OPERATION_NOT_ATTEMPTED.unless(slot.epoch().value() == orphan.epoch);
            return new LogSteps.Mark(incarnation, orphan.abort).run(slot);
        }
    }
}
