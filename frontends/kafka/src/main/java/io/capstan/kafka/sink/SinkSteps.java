package io.capstan.kafka.sink;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.log.Log;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;

/// The steps of a sink in one partition.
///
/// | key | row |
/// | --- | --- |
/// | `w`, sink | its [Writer] |
/// | `x`, sink, run, number, piece | a part of a staged batch |
///
/// Invariants
/// 1. A batch is staged at most once, and leaves the staged ones in the step that appends it to the
///    log.
/// 2. After a step of one run, those of earlier runs are rejected.
public final class SinkSteps {
    private SinkSteps() {}

    /// Names a staged batch, and all before it in its run.
    public record Serial(long run, long number) {
        static final Serial NONE = new Serial(0, 0);

        boolean isAfter(Serial other) {
            return run != other.run ? run > other.run : number > other.number;
        }
    }

    /// `staged` has the newest run, even before its first batch.
    record Writer(Serial staged, Serial published) {
        static Writer of(Slot slot, long sink, long run) {
            Writer known =
                    slot.get(slot.key('w', sink), Writer.class)
                            .orElse(new Writer(Serial.NONE, Serial.NONE));
            Code.PRODUCER_FENCED.unless(run >= known.staged.run);
            return run == known.staged.run
                    ? known
                    : new Writer(new Serial(run, 0), known.published);
        }
    }

    /// Stores a batch where no consumer sees it. It gives the partition's epoch.
    @Step.Kind(number = 70, mode = Step.Mode.WRITE)
    public record Stage(long incarnation, long sink, Serial serial, Batch batch)
            implements Step<Long> {
        @Override
        public Long run(Slot slot) {
            var _ = Log.of(slot, incarnation);
            Writer writer = Writer.of(slot, sink, serial.run);
            if (serial.isAfter(writer.staged)) {
                for (int from = 0; from < bytes(); from += RequestLimits.MAX_VALUE_BYTES) {
                    var key =
                            new WireWriter()
                                    .i64(sink)
                                    .i64(serial.run)
                                    .i64(serial.number)
                                    .u8(from / RequestLimits.MAX_VALUE_BYTES);
                    slot.rows()
                            .put(
                                    slot.key('x', key.take()),
                                    batch.bytes()
                                            .slice(
                                                    from,
                                                    Math.min(
                                                            bytes(),
                                                            from + RequestLimits.MAX_VALUE_BYTES)));
                }
                slot.put(slot.key('w', sink), new Writer(serial, writer.published));
            }
            return slot.epoch().value();
        }

        @Override
        public int bytes() {
            return batch.bytes().length();
        }
    }

    /// How far a [Publish] has come.
    ///
    /// @param isComplete otherwise batches are left for another step
    /// @param isAhead whether the log has later batches than the checkpoint, which must have gone
    ///   back
    public record Published(boolean isComplete, boolean isAhead, long epoch) {}

    /// Appends the batches of the `committed` run up to that one, and deletes all others of the
    /// runs before `run`.
    @Step.Kind(number = 71, mode = Step.Mode.FREEING)
    public record Publish(long incarnation, long sink, long run, Serial committed)
            implements Step<Published> {
        @Override
        public Published run(Slot slot) {
            Log log = Log.of(slot, incarnation);
            Writer writer = Writer.of(slot, sink, run);
            Bytes keys = slot.key('x', sink);
            Serial[] published = {writer.published};
            Bytes[] begun = {Bytes.EMPTY};
            boolean[] isComplete = {true};
            slot.rows()
                    .scan(
                            new KeyRange(keys, keys.prefixEnd()),
                            row -> {
                                var serial =
                                        new Serial(
                                                row.key().longAt(keys.length()),
                                                row.key().longAt(keys.length() + Long.BYTES));
                                boolean isCommitted =
                                        serial.run == committed.run && !serial.isAfter(committed);
                                if (!isCommitted && serial.run >= run) return false;
                                slot.rows().delete(row.key());
                                var batch =
                                        new Batch(
                                                begun[0].isEmpty()
                                                        ? row.value()
                                                        : begun[0].concat(row.value()));
                                begun[0] =
                                        batch.bytes().length() < batch.declaredBytes()
                                                ? batch.bytes()
                                                : Bytes.EMPTY;
                                if (!begun[0].isEmpty()) return true;
                                if (isCommitted) {
                                    var _ = log.append(batch);
                                    published[0] = serial;
                                }
                                isComplete[0] = !slot.hasDoneEnough();
                                return isComplete[0];
                            });
            slot.put(slot.key('w', sink), new Writer(writer.staged, published[0]));
            log.save();
            return new Published(
                    isComplete[0], published[0].isAfter(committed), slot.epoch().value());
        }
    }

    @Step.Kind(number = 72, mode = Step.Mode.QUERY)
    public record ReadEpoch(long incarnation) implements Step<Long> {
        @Override
        public Long run(Slot slot) {
            var _ = Log.of(slot, incarnation);
            return slot.epoch().value();
        }
    }
}
