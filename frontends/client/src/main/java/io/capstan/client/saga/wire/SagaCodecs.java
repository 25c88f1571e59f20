package io.capstan.client.saga.wire;

import static io.capstan.client.saga.wire.CodecParts.DURATION;
import static io.capstan.client.saga.wire.CodecParts.INSTANT;
import static io.capstan.client.saga.wire.CodecParts.TEXT;
import static io.capstan.client.saga.wire.CodecParts.constants;
import static io.capstan.client.saga.wire.CodecParts.optional;

import io.capstan.client.saga.RetryPolicy;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaEvent;
import io.capstan.client.saga.SagaState;
import io.capstan.client.saga.SagaStatus;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.StepStatus;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes definitions and statuses. Each begins with the version of its format.
public final class SagaCodecs {
    public static final Codec<SagaValue> VALUE =
            CodecParts.of(new ValueCodec(0)::write, new ValueCodec(0)::read);
    public static final Codec<SagaDefinition> DEFINITION =
            CodecParts.versioned(1, SagaCodecs::writeDefinition, SagaCodecs::readDefinition);
    public static final Codec<SagaStatus> STATUS =
            CodecParts.versioned(1, SagaCodecs::writeStatus, SagaCodecs::readStatus);
    public static final Codec<SagaEvent> EVENT =
            CodecParts.of(SagaCodecs::writeEvent, SagaCodecs::readEvent);
    public static final Codec<SagaState> STATE = constants(SagaState.values());
    public static final Codec<StepStatus.State> STEP_STATE = constants(StepStatus.State.values());

    private static final Codec<SagaAction> ACTION = new ActionCodec();
    private static final Codec<SagaEvent.Kind> KIND = constants(SagaEvent.Kind.values());
    private static final Codec<SagaStep> STEP =
            CodecParts.of(SagaCodecs::writeStep, SagaCodecs::readStep);
    private static final Codec<StepStatus> STEP_STATUS =
            CodecParts.of(SagaCodecs::writeStepStatus, SagaCodecs::readStepStatus);

    private SagaCodecs() {}

    private static void writeDefinition(SagaDefinition definition, WireWriter out) {
        ListCodec.write(definition.steps(), STEP, out.text(definition.name()));
        optional(DURATION).write(definition.deadline(), out);
    }

    private static SagaDefinition readDefinition(WireReader in) {
        return new SagaDefinition(in.text(), ListCodec.read(in, STEP), optional(DURATION).read(in));
    }

    private static void writeStep(SagaStep step, WireWriter out) {
        ListCodec.write(step.after(), TEXT, out.text(step.name()));
        ACTION.write(step.action(), out);
        optional(ACTION).write(step.compensation(), out);
        out.bool(step.isPivot()).varint(step.retry().attempts());
        DURATION.write(step.retry().firstPause(), out);
        DURATION.write(step.retry().longestPause(), out);
        optional(DURATION).write(step.deadline(), out);
    }

    private static SagaStep readStep(WireReader in) {
        return new SagaStep(
                in.text(),
                ListCodec.read(in, TEXT),
                ACTION.read(in),
                optional(ACTION).read(in),
                in.bool(),
                new RetryPolicy(in.varintAsInt(), DURATION.read(in), DURATION.read(in)),
                optional(DURATION).read(in));
    }

    private static void writeStatus(SagaStatus status, WireWriter out) {
        out.text(status.id()).text(status.name()).text(status.owner());
        STATE.write(status.state(), out);
        out.bool(status.needsDecision()).text(status.detail()).text(status.node());
        INSTANT.write(status.started(), out);
        INSTANT.write(status.updated(), out);
        ListCodec.write(status.steps(), STEP_STATUS, out);
        ListCodec.write(status.timeline(), EVENT, out);
    }

    private static SagaStatus readStatus(WireReader in) {
        return new SagaStatus(
                in.text(),
                in.text(),
                in.text(),
                STATE.read(in),
                in.bool(),
                in.text(),
                in.text(),
                INSTANT.read(in),
                INSTANT.read(in),
                ListCodec.read(in, STEP_STATUS),
                ListCodec.read(in, EVENT));
    }

    private static void writeStepStatus(StepStatus step, WireWriter out) {
        STEP_STATE.write(step.state(), out.text(step.name()));
        optional(VALUE).write(step.result(), out.varint(step.attempts()));
        optional(INSTANT).write(step.nextAttempt(), out.text(step.error()));
    }

    private static StepStatus readStepStatus(WireReader in) {
        return new StepStatus(
                in.text(),
                STEP_STATE.read(in),
                in.varintAsInt(),
                optional(VALUE).read(in),
                in.text(),
                optional(INSTANT).read(in));
    }

    private static void writeEvent(SagaEvent event, WireWriter out) {
        INSTANT.write(event.time(), out);
        KIND.write(event.kind(), out.text(event.node()).text(event.step()));
        out.text(event.detail());
    }

    private static SagaEvent readEvent(WireReader in) {
        return new SagaEvent(INSTANT.read(in), in.text(), in.text(), KIND.read(in), in.text());
    }
}
