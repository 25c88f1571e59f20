package io.capstan.cql.ddl;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;
import static java.util.Objects.requireNonNull;

import io.capstan.core.Bytes;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Index;
import io.capstan.cql.schema.Index.Part;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Definition;
import io.capstan.cql.type.CqlType;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `CREATE INDEX` and `DROP INDEX`.
final class Indexes {
    private static final List<String> DEFAULT_OPTIONS =
            List.of("case_sensitive=true", "normalize=false", "ascii=false");

    private Indexes() {}

    static @Nullable SchemaChange create(
            Definition.CreateIndex statement, Keyspace keyspace, Bytes id) {
        Table table = keyspace.tables().get(statement.table().name());
        if (table == null) return Definitions.missing(false, "Table", statement.table().name());
        String given = statement.name();
        if (given != null && keyspace.tableWithIndex(given) != null) {
            check(statement.lenient(), "Index '{}' already exists", given);
            return null;
        }
        check(!table.hasCounters(), "Secondary indexes on counter tables aren't supported");
        String attachedAs = isAttached(statement) ? requireNonNull(statement.using()) : "";
        check(
                !statement.targets().isEmpty(),
                "Only CUSTOM indexes can be created without specifying a target column");
        check(statement.targets().size() == 1, "Only CUSTOM indexes support multiple columns");
        Definition.IndexTarget target = statement.targets().getFirst();
        Column column = table.require(target.column());
        checkColumn(table, column);
        var index =
                new Index(
                        id.slice(0, 4),
                        given == null ? freeName(keyspace, table, column) : given,
                        column.id(),
                        part(column, target.part()),
                        attachedAs,
                        false);
        if (!Definitions.isValidName(index.name()))
            throw CqlException.configuration("Illegal index name {}", index.name());
        for (Index other : table.indexes()) {
            if (other.column() != column.id()
                    || other.part() != index.part()
                    || other.attached() != index.attached()) continue;
            check(
                    statement.lenient(),
                    "Index {} is a duplicate of existing index {}",
                    index.name(),
                    other.name());
            return null;
        }
        return SchemaChange.updated(
                keyspace,
                table.withIndexes(
                        Stream.concat(table.indexes().stream(), Stream.of(index)).toList()));
    }

    private static boolean isAttached(Definition.CreateIndex statement) {
        String using = statement.using();
        if (using == null && statement.custom())
            throw CqlException.configuration("CUSTOM index requires specifiying the index class");
        check(
                using != null || statement.properties().isEmpty(),
                "Cannot specify options for a non-CUSTOM index");
        statement
                .properties()
                .forEach((name, options) ->
                        Options.entries(name, options)
                                .forEach((option, value) -> {
                                    if (!DEFAULT_OPTIONS.contains(option + "=" + value))
                                        throw CqlException.unsupported(
                                                "the index option " + option + " = " + value);
                                }));
        if (using == null || using.equals("legacy_local_table")) return false;
        if (!using.matches(
                "(?i)sai|(org\\.apache\\.cassandra\\.index\\.sai\\.)?StorageAttachedIndex"))
            throw CqlException.unsupported("indexes USING '" + using + "'");
        return true;
    }

    private static void checkColumn(Table table, Column column) {
        CqlType type = column.type();
        if (type.hasDuration()) {
            throw invalid("Secondary indexes are not supported on {}", type.durationKind());
        }
        if (type instanceof CqlType.VectorType)
            throw CqlException.unsupported("indexes on vectors");
        check(
                !column.isPartitionKey() || table.partitionKey().size() > 1,
                "Cannot create secondary index on the only partition key column {}",
                column);
        check(
                type.isCollection() || !type.isMultiCell(),
                "Cannot create index on non-frozen UDT column {}",
                column);
    }

    private static Part part(Column column, String written) {
        CqlType type = column.type();
        boolean frozen = type.isCollection() && !type.isMultiCell();
        Part part =
                written.isEmpty()
                        ? type.isCollection() ? Part.VALUES : Part.WHOLE
                        : Part.valueOf(written.toUpperCase(Locale.ROOT));
        check(
                !frozen || part == Part.FULL,
                "Cannot create {}() index on frozen column {}. Frozen collections are immutable and must be fully indexed by using the 'full({})' modifier",
                part.name().toLowerCase(Locale.ROOT),
                column,
                column);
        check(
                frozen || part != Part.FULL,
                "full() indexes can only be created on frozen collections");
        check(
                type.isCollection() || part == Part.WHOLE,
                "Cannot create {}() index on {}. Non-collection columns only support simple indexes",
                written,
                column);
        check(
                type instanceof CqlType.MapType || (part != Part.KEYS && part != Part.ENTRIES),
                "Cannot create index on {} of column {} with non-map type",
                written,
                column);
        return part;
    }

    private static String freeName(Keyspace keyspace, Table table, Column column) {
        String base = (table.name() + "_" + column.name() + "_idx").replaceAll("\\W", "");
        String name = base;
        for (int i = 1; keyspace.tableWithIndex(name) != null; i++) name = base + "_" + i;
        return name;
    }

    static @Nullable SchemaChange drop(
            Definition.DropIndex statement, @Nullable Keyspace keyspace) {
        String name = statement.name().name();
        Table table = keyspace == null ? null : keyspace.tableWithIndex(name);
        if (keyspace == null || table == null)
            return Definitions.missing(statement.lenient(), "Index", statement.name());
        return SchemaChange.updated(
                keyspace,
                table.withIndexes(
                        table.indexes().stream()
                                .filter(index -> !index.name().equals(name))
                                .toList()));
    }
}
