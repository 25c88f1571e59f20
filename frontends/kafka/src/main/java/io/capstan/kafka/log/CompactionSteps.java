package io.capstan.kafka.log;

import io.capstan.client.Promise.Nothing;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import java.util.List;
import java.util.Optional;

/// A partition's side of compaction. The gateway opens the batches, and decides what stays.
public final class CompactionSteps {
    private CompactionSteps() {}

    /// One pass over a partition.
    ///
    /// @param epoch a pass that began before a restore may know records that are gone, so it must
    ///   stop
    /// @param dirty records from here on may supersede earlier ones
    /// @param until the pass changes nothing from here on; it is stable
    /// @param expiredTombstones those below this offset go
    public record Pass(
            long incarnation,
            long epoch,
            long start,
            long dirty,
            long until,
            long expiredTombstones) {
        public Pass endingAt(long offset) {
            return new Pass(incarnation, epoch, start, dirty, offset, expiredTombstones);
        }

        Log log(Slot slot) {
            Log log = Log.of(slot, incarnation);
            Code.OPERATION_NOT_ATTEMPTED.unless(slot.epoch().value() == epoch);
            return log;
        }
    }

    /// The pass that is due, if any. Like Kafka, which leaves its active segment alone, it takes
    /// only batches that are older than `segmentMillis`, or have `segmentBytes` after them.
    ///
    /// @param dirtyPermille the share of those bytes that must be new since the last pass
    @Step.Kind(number = 20, mode = Step.Mode.QUERY)
    public record Plan(
            long incarnation,
            long segmentMillis,
            long segmentBytes,
            long minLagMillis,
            long maxLagMillis,
            int dirtyPermille,
            long tombstoneMillis)
            implements Step<Optional<Pass>> {
        @Override
        public Optional<Pass> run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            long dirty = Math.max(log.start, log.cleaned.until());
            Optional<IndexRow> oldest =
                    log.first(dirty, log.stable(), _ -> true)
                            .map(Log.Indexed::row)
                            .filter(row -> !isActive(log, row));
            long until =
                    oldest.isEmpty()
                            ? dirty
                            : log.boundary(dirty, log.stable(), row -> isActive(log, row));
            boolean tombstonesExpire =
                    log.cleaned.aging() > 0
                            && slot.nowMillis() - log.cleaned.agingSinceMillis() >= tombstoneMillis;
            if (!tombstonesExpire && oldest.filter(row -> isWorthIt(log, row, until)).isEmpty())
                return Optional.empty();
            return Optional.of(
                    new Pass(
                            incarnation,
                            slot.epoch().value(),
                            log.start,
                            dirty,
                            until,
                            tombstonesExpire ? log.cleaned.aging() : 0));
        }

        private boolean isActive(Log log, IndexRow row) {
            long age = log.slot.nowMillis() - row.arrivalMillis();
            return age < minLagMillis
                    || (age < Math.min(segmentMillis, maxLagMillis)
                            && log.appendedBytes - row.position() - row.bytes() < segmentBytes);
        }

        private boolean isWorthIt(Log log, IndexRow oldest, long until) {
            long dirtyBytes =
                    log.first(until, log.end, _ -> true)
                                    .map(next -> next.row().position())
                                    .orElse(log.appendedBytes)
                            - oldest.position();
            long cleanBytes = log.storedBytes - (log.appendedBytes - oldest.position());
            return log.slot.nowMillis() - oldest.arrivalMillis() >= maxLagMillis
                    || dirtyBytes * 1000 >= (dirtyBytes + cleanBytes) * dirtyPermille;
        }
    }

    /// What is left of a batch that had `formerCount` records.
    public record Remainder(long lastOffset, int formerCount, Optional<Batch> batch) {}

    /// False if another pass has changed a batch meanwhile. This one could bring records back, so
    /// it must stop.
    @Step.Kind(number = 21, mode = Step.Mode.FREEING)
    public record Rewrite(Pass pass, List<Remainder> remainders) implements Step<Boolean> {
        @Override
        public Boolean run(Slot slot) {
            Log log = pass.log(slot);
            boolean isUnchanged = true;
            for (Remainder each : remainders) isUnchanged = isUnchanged && rewrite(log, each);
            log.save();
            return isUnchanged;
        }

        private static boolean rewrite(Log log, Remainder remainder) {
            IndexRow row =
                    log.slot
                            .get(log.slot.key('i', remainder.lastOffset), IndexRow.class)
                            .orElse(null);
            if (row == null) return true;
            if (row.count() != remainder.formerCount) return false;
            log.delete(remainder.lastOffset, row);
            remainder.batch.ifPresent(left ->
                    log.store(
                            remainder.lastOffset,
                            new IndexRow(
                                    left.bytes().length(),
                                    left.count(),
                                    false,
                                    row.position(),
                                    row.arrivalMillis(),
                                    left.maxTimestamp(),
                                    row.maxSoFar()),
                            left));
            return true;
        }

        @Override
        public int bytes() {
            return remainders.stream()
                    .mapToInt(each -> 32 + each.batch.map(left -> left.bytes().length()).orElse(0))
                    .sum();
        }
    }

    /// Notes that a pass is complete. The tombstones that it has kept begin to age, unless earlier
    /// ones still do. So each stays for one to two times `delete.retention.ms`.
    @Step.Kind(number = 22, mode = Step.Mode.FREEING)
    public record Finish(Pass pass, boolean keptTombstones) implements Step<Nothing> {
        @Override
        public Nothing run(Slot slot) {
            Log log = pass.log(slot);
            Log.Cleaned before = log.cleaned;
            if (pass.until < before.until()) return Nothing.NOTHING;
            log.cleaned =
                    before.aging() == pass.expiredTombstones
                            ? new Log.Cleaned(
                                    pass.until, keptTombstones ? pass.until : 0, slot.nowMillis())
                            : new Log.Cleaned(
                                    pass.until, before.aging(), before.agingSinceMillis());
            log.save();
            return Nothing.NOTHING;
        }
    }
}
