package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The type `pg_lsn`: a position in PostgreSQL's write-ahead log, which the queries of monitors
/// name. It has 64 bits and no sign.
final class LsnType implements TypeHandler<Long> {
    private static final Pattern HALVES = Pattern.compile("(\\p{XDigit}{1,8})/(\\p{XDigit}{1,8})");

    @Override
    public Class<Long> valueClass() {
        return Long.class;
    }

    @Override
    public Long parse(SqlType type, String text, TypeContext context) {
        Matcher halves = HALVES.matcher(text);
        if (!halves.matches()) throw TextFormat.invalid(type, text);
        return Long.parseLong(halves.group(1), 16) << Integer.SIZE
                | Long.parseLong(halves.group(2), 16);
    }

    @Override
    public String format(SqlType type, Long value, TypeContext context) {
        return String.format(Locale.ROOT, "%X/%X", value >>> Integer.SIZE, value.intValue());
    }

    @Override
    public Long receive(WireReader in, SqlType type, TypeContext context) {
        return in.i64();
    }

    @Override
    public void send(WireWriter out, SqlType type, Long value, TypeContext context) {
        out.i64(value);
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, Long value) {
        out.i64(value);
    }

    @Override
    public char alignment() {
        return 'd';
    }
}
