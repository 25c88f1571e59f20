package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The row that declares a database as a command's working copy. No backup needs such a database,
/// and the nodes drop it once the command no longer renews the row.
///
/// @param keyspace its main one; under another name it is an ordinary database
public record TemporaryDatabase(String keyspace, long untilMicros) {
    public static final Bytes KEY = StoredCatalog.PREFIX.concat(Bytes.utf8("T"));

    /// Nodes look for the row only in databases whose names begin so.
    public static final String NAME_PREFIX = "restoring_";

    public static Optional<TemporaryDatabase> in(String keyspace, @Nullable Bytes row) {
        return Optional.ofNullable(row)
                .map(WireReader::new)
                .map(in -> new TemporaryDatabase(in.text(), in.i64()))
                .filter(found -> found.keyspace.equals(keyspace));
    }

    public Bytes encode() {
        return new WireWriter().text(keyspace).i64(untilMicros).take();
    }
}
