package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Tells a database from all others that have had its name. It gets one with its first saga.
///
/// A rename keeps it, and so does a restore under the same name. The row counts only in the
/// database that it names, so a copy under another name gets its own.
public record DatabaseIdentity(String id, String database) {
    public static final Bytes KEY = StorageKeys.prefix(0).concat(Bytes.utf8("identity"));

    /// The id in the row, if it is that of this database.
    public static Optional<String> in(@Nullable Bytes row, String database) {
        if (row == null) return Optional.empty();
        var in = new WireReader(row);
        String id = in.text();
        return in.text().equals(database) ? Optional.of(id) : Optional.empty();
    }

    public Bytes row() {
        return new WireWriter().text(id).text(database).take();
    }
}
