package io.capstan.sql.cell;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.MergedColumns;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.KeyDecoding;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/// The beginning of a row's key that decides its shard, in a table with the option `hash_by`: the
/// storage id, and the values of these columns.
public final class HashedPrefix {
    /// A longer prefix is cut, since the bounds of a scan may be cut too.
    private static final int MAX_BYTES = 256;

    private HashedPrefix() {}

    /// Empty if the table lacks the option, or the key ends within the prefix or is that of an
    /// index.
    static Optional<Bytes> of(TableDefinition table, Bytes key) {
        int columns = MergedColumns.hashedIn(table).size();
        if (columns == 0 || key.intAt(0) != table.storage().id()) return Optional.empty();
        int end = StorageKeys.PREFIX_BYTES;
        for (IndexDefinition.Part part : firstParts(table, columns)) {
            Optional<KeyDecoding.Part> value =
                    KeyDecoding.first(
                            key.slice(end, key.length()),
                            typeOf(table, part),
                            part.descending(),
                            part.nullsFirst());
            end += value.map(KeyDecoding.Part::length).orElse(MAX_BYTES);
            if (end >= MAX_BYTES)
                return key.length() < MAX_BYTES
                        ? Optional.empty()
                        : Optional.of(key.slice(0, MAX_BYTES));
        }
        return Optional.of(key.slice(0, end));
    }

    /// The one that all keys of the range share. A scan returns their rows in order.
    public static Optional<Bytes> ofRange(TableDefinition table, Bytes from, Bytes until) {
        return of(table, from)
                .filter(prefix -> !until.isEmpty() && until.compareTo(prefix.prefixEnd()) <= 0);
    }

    /// Why the table cannot be hashed as its option says.
    public static Optional<String> obstacle(TableDefinition table) {
        List<Integer> columns = MergedColumns.hashedIn(table);
        if (columns.isEmpty()) return Optional.empty();
        if (table.storage().keyspace().ordered())
            return Optional.of("hash_by needs partitioning = 'hash'");
        List<IndexDefinition.Part> parts = firstParts(table, columns.size());
        if (!parts.stream().map(IndexDefinition.Part::column).toList().equals(columns))
            return Optional.of(
                    "hash_by must name the first columns of the primary key, in their order");
        return parts.stream()
                .filter(part -> !KeyDecoding.isExact(typeOf(table, part)))
                .findFirst()
                .map(part ->
                        "hash_by cannot have the type or collation of \""
                                + table.column(part.column()).name()
                                + "\"; it takes integers, uuid, bytea, dates, times, and text with COLLATE \"C\"");
    }

    private static List<IndexDefinition.Part> firstParts(TableDefinition table, int count) {
        List<IndexDefinition.Part> all =
                table.primaryKey().map(IndexDefinition::parts).orElse(List.of());
        return all.subList(0, Math.min(count, all.size()));
    }

    private static SqlType typeOf(TableDefinition table, IndexDefinition.Part part) {
        return part.keyType(table.column(part.column()).type());
    }
}
