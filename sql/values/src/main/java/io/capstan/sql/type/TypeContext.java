package io.capstan.sql.type;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// What conversions of values need from the session.
public interface TypeContext {
    /// For constants and tests: it is always 1970 in UTC, and there is no catalog.
    TypeContext UTC =
            new TypeContext() {
                @Override
                public ZoneId timeZone() {
                    return ZoneOffset.UTC;
                }

                @Override
                public long transactionUnixMicros() {
                    return 0;
                }

                @Override
                public String objectName(TypeKind kind, long oid) {
                    return Long.toString(oid);
                }

                @Override
                public long objectId(TypeKind kind, String name) {
                    throw new SqlException(
                            SqlState.UNDEFINED_OBJECT, "object \"" + name + "\" does not exist");
                }

                @Override
                public void checkInterrupt() {}
            };

    ZoneId timeZone();

    long transactionUnixMicros();

    default TextStyle style() {
        return TextStyle.DEFAULT;
    }

    /// The text of a `regclass`, `regproc`, `regnamespace` or `regrole`: the object's name, or the
    /// number if there is no such object.
    String objectName(TypeKind kind, long oid);

    /// Empty outside a session.
    default Optional<Tids.Printed> printedTids() {
        return Optional.empty();
    }

    /// The reverse of [#objectName]. Throws if there is no such object.
    long objectId(TypeKind kind, String name);

    /// Throws unless the value meets the constraints of the domain, and of those below it.
    default void checkDomain(SqlType domain, @Nullable Object value) {}

    /// The usual text of an `aclitem`. Throws if it is malformed, or names no role.
    default String aclItem(String text) {
        return text;
    }

    /// Throws if the statement was cancelled or has passed its deadline.
    void checkInterrupt();

    /// Tells the client, if there is one.
    default void notice(Notice notice) {}

    /// Announces a value of about this size that is about to be built. Throws if there is no room.
    default void reserveValue(long bytes) {}
}
