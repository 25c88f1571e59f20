package io.capstan.sql.type;

import io.capstan.core.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A parameter of a user's type, as the client has sent it. It is read when its statement runs,
/// because only then is it known that the catalog has the current labels, fields and constraints.
///
/// @param bytes null for NULL, which a domain may forbid
public record UnreadValue(@Nullable Bytes bytes, boolean isBinary) {
    /// The parameters without unread values; the same array if it has none.
    public static @Nullable Object[] readAll(
            @Nullable Object[] parameters, List<SqlType> types, TypeContext context) {
        boolean any = false;
        for (Object parameter : parameters) any |= parameter instanceof UnreadValue;
        if (!any) return parameters;
        @Nullable Object[] values = parameters.clone();
        for (int i = 0; i < values.length; i++) {
            if (values[i] instanceof UnreadValue unread)
                values[i] = unread.read(types.get(i), context);
        }
        return values;
    }

    private @Nullable Object read(SqlType type, TypeContext context) {
        if (bytes == null) return Domains.<@Nullable Object>check(type, null, context);
        return isBinary
                ? BinaryFormat.decode(type, bytes, context)
                : TextFormat.parse(type, Utf8.decode(bytes), context);
    }
}
