package io.capstan.cql.session;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import io.capstan.cql.parser.CqlParser;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.type.Uuids;
import java.util.LinkedHashMap;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The prepared statements of a node. An id depends only on the text, and on the keyspace if the
/// text needs one. So after `UNPREPARED` a driver gets the same id from any node.
final class PreparedStatements {
    /// Beyond these, the statements that were not used for longest are forgotten.
    private static final int MAX_STATEMENTS = 10_000;

    private static final int MAX_CHARACTERS = 2 << 20;

    private record Entry(Compiled compiled, int characters) {}

    private final LinkedHashMap<Bytes, Entry> entries = new LinkedHashMap<>(64, 0.75f, true);
    private int characters;

    Bytes add(String text, @Nullable String keyspace, Compiled compiled) {
        check(
                text.length() <= MAX_CHARACTERS / 2,
                "Prepared statement of size {} bytes is larger than allowed maximum of {} bytes",
                text.length(),
                MAX_CHARACTERS / 2);
        boolean qualified =
                keyspace == null
                        || CqlParser.parse(text, null).statement().equals(compiled.statement());
        Bytes id =
                Uuids.of(
                        UUID.nameUUIDFromBytes(
                                Bytes.utf8(qualified ? text : keyspace + "\0" + text).toArray()));
        forget(id);
        entries.put(id, new Entry(compiled, text.length()));
        characters += text.length();
        while (entries.size() > MAX_STATEMENTS || characters > MAX_CHARACTERS)
            forget(entries.firstEntry().getKey());
        return id;
    }

    /// A statement whose markers or columns the schema has changed must be prepared again.
    Compiled get(Bytes id, Schema schema) {
        Entry entry = entries.get(id);
        if (entry == null) throw unprepared(id);
        Compiled old = entry.compiled;
        if (old.schema().equals(schema)) return old;
        try {
            Compiled fresh = Compiled.of(old.statement(), schema);
            check(
                    fresh.slots().equals(old.slots())
                            && Objects.equals(fresh.heading(), old.heading()),
                    "changed");
            entries.put(id, new Entry(fresh, entry.characters));
            return fresh;
        } catch (CqlException _) {
            forget(id);
            throw unprepared(id);
        }
    }

    private void forget(Bytes id) {
        Entry entry = entries.remove(id);
        if (entry != null) characters -= entry.characters;
    }

    private static CqlException unprepared(Bytes id) {
        return new CqlException(
                ErrorKind.UNPREPARED,
                "Prepared query with ID "
                        + id.hex()
                        + " not found (either the query was not prepared on this host, or the schema has changed, or it has been evicted from the cache)",
                new BodyWriter().shortBytes(id).toBytes());
    }
}
