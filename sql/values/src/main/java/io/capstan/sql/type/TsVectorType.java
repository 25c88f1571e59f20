package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.search.TsVector;
import io.capstan.sql.type.search.TsVectorFormat;

/// `tsvector`.
final class TsVectorType implements TypeHandler<TsVector> {
    @Override
    public Class<TsVector> valueClass() {
        return TsVector.class;
    }

    @Override
    public TsVector parse(SqlType type, String text, TypeContext context) {
        context.reserveValue(16L * text.length());
        return TsVectorFormat.parse(text);
    }

    @Override
    public String format(SqlType type, TsVector value, TypeContext context) {
        return TsVectorFormat.format(value);
    }

    @Override
    public TsVector receive(WireReader in, SqlType type, TypeContext context) {
        context.reserveValue(16L * in.remaining());
        return TsVectorFormat.receive(in, Utf8::decode);
    }

    @Override
    public void send(WireWriter out, SqlType type, TsVector value, TypeContext context) {
        TsVectorFormat.send(out, value);
    }

    @Override
    public void store(WireWriter out, SqlType type, TsVector value) {
        TsVectorFormat.store(out, value);
    }

    @Override
    public TsVector load(WireReader in, SqlType type) {
        return TsVectorFormat.load(in);
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, TsVector value) {
        TsVectorFormat.writeKey(out, value);
    }

    @Override
    public long sizeBytes(TsVector value) {
        return 48 + 88L * value.lexemes().size() + 2L * value.dataBytes();
    }

    @Override
    public String codecPrefix(SqlType type) {
        return type.name();
    }
}
