package io.capstan.cql.schema;

import io.capstan.core.Bytes;
import io.capstan.cql.type.Identifiers;
import java.util.Locale;

/// A secondary index on the column with the id `column`. Its own `id` is four random bytes.
/// `attachedAs` is the name after `USING` of a storage-attached index, which also allows ranges;
/// otherwise it is empty. Until it is `built`, queries scan the table instead.
public record Index(
        Bytes id, String name, int column, Part part, String attachedAs, boolean built) {
    /// What of the column is indexed. The ordinals are stored.
    public enum Part {
        WHOLE,
        FULL,
        VALUES,
        KEYS,
        ENTRIES
    }

    public Index asBuilt() {
        return new Index(id, name, column, part, attachedAs, true);
    }

    public Index unbuilt(Bytes storageId) {
        return new Index(storageId, name, column, part, attachedAs, false);
    }

    public boolean attached() {
        return !attachedAs.isEmpty();
    }

    /// As `CREATE INDEX` writes it.
    public String target(Table table) {
        String quoted = Identifiers.quote(table.column(column).name());
        return part == Part.WHOLE
                ? quoted
                : part.name().toLowerCase(Locale.ROOT) + "(" + quoted + ")";
    }
}
