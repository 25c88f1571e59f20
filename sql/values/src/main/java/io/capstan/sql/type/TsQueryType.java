package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQueryFormat;
import io.capstan.sql.type.search.TsQueryParser;

/// `tsquery`.
final class TsQueryType implements TypeHandler<TsQuery> {
    @Override
    public Class<TsQuery> valueClass() {
        return TsQuery.class;
    }

    @Override
    public TsQuery parse(SqlType type, String text, TypeContext context) {
        return TsQueryParser.literal(text, context::notice);
    }

    @Override
    public String format(SqlType type, TsQuery value, TypeContext context) {
        return TsQueryFormat.format(value);
    }

    @Override
    public TsQuery receive(WireReader in, SqlType type, TypeContext context) {
        return TsQueryFormat.receive(in, Utf8::decode);
    }

    @Override
    public void send(WireWriter out, SqlType type, TsQuery value, TypeContext context) {
        TsQueryFormat.send(out, value);
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, TsQuery value) {
        TsQueryFormat.writeKey(out, value);
    }

    @Override
    public long sizeBytes(TsQuery value) {
        return 24 + 64L * value.size();
    }

    @Override
    public String codecPrefix(SqlType type) {
        return type.name();
    }
}
