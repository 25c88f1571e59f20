package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A table that a [Publication] names: a row of `pg_publication_rel`. It goes with either of them.
///
/// @param columns the numbers in its column list, ascending; none if it has no list
public record PublicationTable(
        int oid,
        int publicationOid,
        int tableOid,
        List<Integer> columns,
        @Nullable StoredExpression filter)
        implements SchemaObject {
    static final int TAG = 82;

    public PublicationTable {
        columns = List.copyOf(columns);
    }

    static PublicationTable read(int oid, WireReader in) {
        return new PublicationTable(
                oid,
                in.varintAsInt(),
                in.varintAsInt(),
                FieldCodec.readNumbers(in),
                FieldCodec.readOptional(in));
    }

    @Override
    public void write(WireWriter out) {
        FieldCodec.writeNumbers(out.varint(publicationOid).varint(tableOid), columns);
        FieldCodec.writeOptional(out, filter);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.PROPERTY;
    }

    @Override
    public int parentOid() {
        return tableOid;
    }

    @Override
    public List<Dependency> dependencies() {
        return Stream.concat(
                        Stream.of(new Dependency(publicationOid, 0, Strength.AUTOMATIC)),
                        usedColumns().map(column -> Dependency.onColumn(tableOid, column)))
                .toList();
    }

    /// Those of the filter and of the list.
    public Stream<Integer> usedColumns() {
        return Stream.concat(filterColumns().stream(), columns.stream()).distinct();
    }

    public List<Integer> filterColumns() {
        return filter == null ? List.of() : filter.columns();
    }

    public PublicationTable mapFilter(UnaryOperator<StoredExpression> change) {
        return filter == null
                ? this
                : new PublicationTable(
                        oid, publicationOid, tableOid, columns, change.apply(filter));
    }
}
