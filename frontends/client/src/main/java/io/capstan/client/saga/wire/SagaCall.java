package io.capstan.client.saga.wire;

import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.Bytes;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What a client asks of a node about sagas: the body of a [io.capstan.core.request.ServiceCall].
/// It names no user; the node takes the one that has logged in. The answer has a row with a
/// [SagaCodecs#STATUS] for each saga.
///
/// A client that has sent a request twice takes a refusal for an unknown outcome. So the refusal of
/// a call that [only reads][#onlyReads] is marked as final.
public sealed interface SagaCall {
    Codec<SagaCall> CODEC = CodecParts.versioned(1, SagaCall::write, SagaCall::read);

    record Start(String id, SagaDefinition definition, SagaValue.Fields input)
            implements SagaCall {}

    /// Asks whether the start would be refused.
    record Check(Start start) implements SagaCall {}

    record Find(String id) implements SagaCall {}

    /// The newest come first. `after` is the continuation of the previous answer.
    record ListPage(boolean unfinishedOnly, Bytes after, int limit) implements SagaCall {
        /// A larger limit counts as this one.
        public static final int MAX_LIMIT = 200;
    }

    record Resume(String id, boolean skip) implements SagaCall {}

    record Compensate(String id, boolean force) implements SagaCall {}

    default boolean onlyReads() {
        return this instanceof Check || this instanceof Find || this instanceof ListPage;
    }

    private static void write(SagaCall call, WireWriter out) {
        switch (call) {
            case Start start -> writeStart(start, out.u8(1));
            case Find find -> out.u8(2).text(find.id());
            case ListPage page ->
                    out.u8(3).bool(page.unfinishedOnly()).bytes(page.after()).varint(page.limit());
            case Resume resume -> out.u8(4).text(resume.id()).bool(resume.skip());
            case Compensate undo -> out.u8(5).text(undo.id()).bool(undo.force());
            case Check check -> writeStart(check.start(), out.u8(6));
        }
    }

    private static SagaCall read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case 1 -> readStart(in);
            case 2 -> new Find(in.text());
            case 3 -> new ListPage(in.bool(), in.bytes(), in.varintAsInt());
            case 4 -> new Resume(in.text(), in.bool());
            case 5 -> new Compensate(in.text(), in.bool());
            case 6 -> new Check(readStart(in));
            default -> throw CodecParts.unknown("request", kind);
        };
    }

    private static void writeStart(Start start, WireWriter out) {
        SagaCodecs.DEFINITION.write(start.definition(), out.text(start.id()));
        SagaCodecs.VALUE.write(start.input(), out);
    }

    private static Start readStart(WireReader in) {
        return new Start(in.text(), SagaCodecs.DEFINITION.read(in), readInput(in));
    }

    private static SagaValue.Fields readInput(WireReader in) {
        if (SagaCodecs.VALUE.read(in) instanceof SagaValue.Fields input) return input;
        throw new IllegalArgumentException("the input of a saga must be an object");
    }
}
