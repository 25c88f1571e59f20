package io.capstan.saga.store;

import static io.capstan.client.saga.wire.CodecParts.INSTANT;
import static io.capstan.client.saga.wire.CodecParts.optional;
import static io.capstan.client.saga.wire.SagaCodecs.VALUE;

import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.wire.CodecParts;
import io.capstan.client.saga.wire.SagaCodecs;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// The values in the table of sagas. Each begins with the version of its format.
public final class StoredForms {
    public static final Codec<SagaPlan> PLAN =
            CodecParts.versioned(1, StoredForms::writePlan, StoredForms::readPlan);
    public static final Codec<SagaRecord> RECORD =
            CodecParts.versioned(1, StoredForms::writeRecord, StoredForms::readRecord);
    public static final Codec<StepMark> MARK =
            CodecParts.versioned(1, StoredForms::writeMark, StoredForms::readMark);

    private static final Codec<StepRecord.Activity> ACTIVITY =
            CodecParts.constants(StepRecord.Activity.values());
    private static final Codec<StepRecord> STEP =
            CodecParts.of(StoredForms::writeStep, StoredForms::readStep);

    private StoredForms() {}

    private static void writePlan(SagaPlan plan, WireWriter out) {
        out.text(plan.id()).i64(plan.instance()).text(plan.owner());
        SagaCodecs.DEFINITION.write(plan.definition(), out);
        VALUE.write(plan.input(), out);
    }

    private static SagaPlan readPlan(WireReader in) {
        return new SagaPlan(
                in.text(), in.i64(), in.text(), SagaCodecs.DEFINITION.read(in), readInput(in));
    }

    private static SagaValue.Fields readInput(WireReader in) {
        if (VALUE.read(in) instanceof SagaValue.Fields input) return input;
        throw new MalformedDataException("the input of a saga is no object");
    }

    private static void writeRecord(SagaRecord saga, WireWriter out) {
        out.text(saga.id()).text(saga.name()).text(saga.owner());
        INSTANT.write(saga.started(), out);
        INSTANT.write(saga.updated(), out);
        out.i64(saga.lease().runner()).i64(saga.lease().generation()).text(saga.node());
        SagaCodecs.STATE.write(saga.state(), out);
        out.bool(saga.isPaused()).bool(saga.isRestored()).text(saga.reason());
        ListCodec.write(saga.steps(), STEP, out);
        ListCodec.write(saga.timeline(), SagaCodecs.EVENT, out);
    }

    private static SagaRecord readRecord(WireReader in) {
        return new SagaRecord(
                in.text(),
                in.text(),
                in.text(),
                INSTANT.read(in),
                INSTANT.read(in),
                new Lease(in.i64(), in.i64()),
                in.text(),
                SagaCodecs.STATE.read(in),
                in.bool(),
                in.bool(),
                in.text(),
                ListCodec.read(in, STEP),
                ListCodec.read(in, SagaCodecs.EVENT));
    }

    private static void writeStep(StepRecord step, WireWriter out) {
        SagaCodecs.STEP_STATE.write(step.state(), out.text(step.name()));
        ACTIVITY.write(step.activity(), out);
        out.varint(step.attempts()).varint(step.failures()).bool(step.inDoubt());
        INSTANT.write(step.firstAttempt(), out);
        INSTANT.write(step.nextAttempt(), out);
        optional(VALUE).write(step.result(), out);
        out.text(step.error());
    }

    private static StepRecord readStep(WireReader in) {
        return new StepRecord(
                in.text(),
                SagaCodecs.STEP_STATE.read(in),
                ACTIVITY.read(in),
                in.varintAsInt(),
                in.varintAsInt(),
                in.bool(),
                INSTANT.read(in),
                INSTANT.read(in),
                optional(VALUE).read(in),
                in.text());
    }

    private static void writeMark(StepMark mark, WireWriter out) {
        switch (mark) {
            case StepMark.Applied applied -> VALUE.write(applied.result(), out.u8(0));
            case StepMark.Compensated _ -> out.u8(1);
            case StepMark.Tombstone tombstone -> out.u8(2).text(tombstone.reason());
        }
    }

    private static StepMark readMark(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case 0 -> new StepMark.Applied(VALUE.read(in));
            case 1 -> new StepMark.Compensated();
            case 2 -> new StepMark.Tombstone(in.text());
            default -> throw new MalformedDataException("a step has the unknown mark " + kind);
        };
    }
}
