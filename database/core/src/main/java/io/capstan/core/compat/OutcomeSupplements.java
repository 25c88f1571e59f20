package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.field.Fields;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.Position;
import io.capstan.core.wire.Envelope;
import io.capstan.core.wire.FieldsCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.ReadPositionCodec;
import io.capstan.core.wire.RowExpiries;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// A node does not know a client's release. So it sends the outcome that the first release can
/// decode, and all else in further envelopes, which a client skips unless it knows them.
public final class OutcomeSupplements {
    private OutcomeSupplements() {}

    /// Returns what every client decodes, and adds the envelopes that must follow it.
    public static NodeOutcome split(NodeOutcome whole, List<Envelope> supplements) {
        if (whole instanceof Refusal refusal) return split(refusal, supplements);
        if (!(whole instanceof Outcome.Done done)) return whole;
        Outcome.Done rest = done;
        if (done.result() instanceof TransactionResult.Aborted aborted)
            rest =
                    rest.withResult(
                            new TransactionResult.Aborted(split(aborted.asRefusal(), supplements)));
        if (RowExpiries.occurIn(done.result())) {
            WireWriter expiries = new WireWriter();
            RowExpiries.write(done.result(), expiries);
            supplements.add(Envelope.ofNode(Envelope.ROW_EXPIRIES, expiries.take()));
            rest = rest.withResult(RowExpiries.removeFrom(done.result()));
        }
        if (done.position().position() instanceof Position.CausalPast) {
            supplements.add(
                    Envelope.ofNode(
                            Envelope.CAUSAL_PAST,
                            ReadPositionCodec.INSTANCE.encode(done.position())));
            rest =
                    rest.withPosition(
                            new ReadPosition(Position.CausalPast.STAND_IN, done.position().time()));
        }
        return rest;
    }

    private static Refusal split(Refusal refusal, List<Envelope> supplements) {
        if (!refusal.fields().isEmpty())
            supplements.add(
                    Envelope.ofNode(
                            Envelope.REFUSAL_FIELDS,
                            FieldsCodec.INSTANCE.encode(refusal.fields())));
        return refusal.withFields(Fields.NONE);
    }

    /// The outcome with an envelope that [completes][Envelope#completesOutcome] it.
    public static NodeOutcome join(NodeOutcome outcome, Envelope supplement) {
        Bytes body = supplement.body();
        if (supplement.kind() == Envelope.REFUSAL_FIELDS)
            return NodeOutcome.mapRefusal(
                    outcome, refusal -> refusal.withFields(FieldsCodec.INSTANCE.decode(body)));
        if (!(outcome instanceof Outcome.Done done))
            throw new MalformedDataException(
                    "a position or expiry times follow an outcome without a result");
        if (supplement.kind() == Envelope.CAUSAL_PAST)
            return done.withPosition(ReadPositionCodec.INSTANCE.decode(body));
        WireReader in = new WireReader(body);
        Result complete = RowExpiries.read(done.result(), in);
        in.requireEnd();
        return done.withResult(complete);
    }
}
