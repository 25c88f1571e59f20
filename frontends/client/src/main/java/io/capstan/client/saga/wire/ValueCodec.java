package io.capstan.client.saga.wire;

import io.capstan.client.saga.SagaValue;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.math.BigDecimal;

/// Encodes a JSON value that lies `depth` levels below the outermost one.
record ValueCodec(int depth) implements Codec<SagaValue> {
    private static final int MAX_NUMBER_CHARACTERS = 2_048;

    @Override
    public void write(SagaValue value, WireWriter out) {
        switch (value) {
            case SagaValue.Null unused -> out.u8(0);
            case SagaValue.Bool flag -> out.u8(1).bool(flag.value());
            case SagaValue.Text text -> out.u8(2).text(text.value());
            case SagaValue.Decimal number -> out.u8(3).text(number.toJson());
            case SagaValue.Items list -> ListCodec.write(list.items(), this, out.u8(4));
            case SagaValue.Fields it -> CodecParts.byName(this).write(it.fields(), out.u8(5));
        }
    }

    @Override
    public SagaValue read(WireReader in) {
        if (depth > SagaValue.MAX_DEPTH) throw new MalformedDataException("a value is too deep");
        int kind = in.u8();
        return switch (kind) {
            case 0 -> new SagaValue.Null();
            case 1 -> new SagaValue.Bool(in.bool());
            case 2 -> new SagaValue.Text(in.text());
            case 3 -> number(in.text());
            case 4 -> new SagaValue.Items(ListCodec.read(in, new ValueCodec(depth + 1)));
            case 5 -> new SagaValue.Fields(CodecParts.byName(new ValueCodec(depth + 1)).read(in));
            default -> throw CodecParts.unknown("kind of value", kind);
        };
    }

    private static SagaValue number(String digits) {
        if (digits.length() > MAX_NUMBER_CHARACTERS)
            throw new MalformedDataException("a number is too long");
        return new SagaValue.Decimal(new BigDecimal(digits));
    }
}
