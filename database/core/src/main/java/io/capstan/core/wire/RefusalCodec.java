package io.capstan.core.wire;

import io.capstan.core.field.Fields;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;

/// Encodes a refusal. Its fields, if it has any, come first.
enum RefusalCodec implements Codec<Refusal> {
    INSTANCE;

    /// No error has this number.
    private static final int FIELDS = 0;

    @Override
    public void write(Refusal value, WireWriter out) {
        if (!value.fields().isEmpty())
            FieldsCodec.INSTANCE.write(value.fields(), out.varint(FIELDS));
        out.varint(value.code().number()).text(value.message());
    }

    @Override
    public Refusal read(WireReader in) {
        int number = in.varintAsInt();
        if (number != FIELDS) return new Refusal(code(number), in.text());
        Fields fields = FieldsCodec.readAnnounced(in);
        return new Refusal(code(in.varintAsInt()), in.text(), fields);
    }

    private static ErrorCode code(int number) {
        for (ErrorCode code : ErrorCode.values()) if (code.number() == number) return code;
        throw new MalformedDataException("unknown error number: " + number);
    }
}
