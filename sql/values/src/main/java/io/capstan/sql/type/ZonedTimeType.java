package io.capstan.sql.type;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.time.DateTimes;
import io.capstan.sql.type.time.ZonedTime;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/// The type `time with time zone`.
final class ZonedTimeType implements TypeHandler<ZonedTime> {
    private static final int OFFSET_LIMIT_SECONDS = 16 * 3600;

    @Override
    public Class<ZonedTime> valueClass() {
        return ZonedTime.class;
    }

    @Override
    public ZonedTime parse(SqlType type, String text, TypeContext context) {
        return TextFormat.dateTime(text, type.displayName(), context).zonedTime();
    }

    @Override
    public String format(SqlType type, ZonedTime value, TypeContext context) {
        return value.toString();
    }

    @Override
    public ZonedTime receive(WireReader in, SqlType type, TypeContext context) {
        ZonedTime value = load(in, type);
        if (Math.abs((long) value.offsetSeconds()) >= OFFSET_LIMIT_SECONDS)
            throw new SqlException(
                    SqlState.INVALID_TIME_ZONE_DISPLACEMENT_VALUE,
                    "time zone displacement out of range");
        return value;
    }

    @Override
    public ZonedTime load(WireReader in, SqlType type) {
        return new ZonedTime(DateTimes.checkTime(in.i64()), -in.i32());
    }

    @Override
    public void send(WireWriter out, SqlType type, ZonedTime value, TypeContext context) {
        out.i64(value.micros()).i32(-value.offsetSeconds());
    }

    @Override
    public void writeKey(WireWriter out, SqlType type, ZonedTime value) {
        KeyEncoding.integer(KeyEncoding.integer(out, value.utcMicros()), -value.offsetSeconds());
    }

    @Override
    public boolean hasImmutableText(SqlType type) {
        return false;
    }

    @Override
    public ZonedTime fit(SqlType type, ZonedTime value, boolean explicit) {
        return new ZonedTime(
                DateTimes.roundMicros(value.micros(), type.typmod()), value.offsetSeconds());
    }

    @Override
    public @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (to.is(SqlType.TIME))
            return Conversion.immutable(
                    CastContext.ASSIGNMENT, value -> ((ZonedTime) value).micros());
        if (from.is(SqlType.TIME))
            return Conversion.stable(
                    CastContext.IMPLICIT, (time, session) -> today((Long) time, session));
        if (!from.is(SqlType.TIMESTAMPTZ)) return null;
        return Conversion.stable(
                CastContext.ASSIGNMENT,
                (instant, session) ->
                        ZonedTime.ofInstant(
                                DateTimes.checkTimestamp((Long) instant), session.timeZone()));
    }

    @Override
    public char alignment() {
        return 'd';
    }

    /// The time with the offset that the session's zone has then on the present day.
    private static ZonedTime today(long time, TypeContext session) {
        ZoneId zone = session.timeZone();
        long now =
                DateTimes.toLocal(DateTimes.fromUnixMicros(session.transactionUnixMicros()), zone);
        long local = DateTimes.timestamp(DateTimes.dateOf(now), time);
        long offsetMicros = local - DateTimes.toInstant(local, zone);
        return new ZonedTime(time, (int) (offsetMicros / DateTimes.SECOND_MICROS));
    }
}
