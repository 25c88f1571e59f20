package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.syntax.SchemaObjectKind;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// What CREATE STATISTICS defines. The catalog keeps it for dumps and migration tools; the planner
/// does not use it.
///
/// @param kinds the letters of `pg_statistic_ext.stxkind`
/// @param target -1 unless one is set
public record StatisticsObject(
        int oid,
        int schemaOid,
        String name,
        int tableOid,
        List<Integer> columns,
        List<StoredExpression> expressions,
        String kinds,
        int target)
        implements SchemaObject {
    static final int TAG = 50;

    /// The kinds that a statement can name, and their letters.
    public static final List<String> KIND_NAMES = List.of("ndistinct", "dependencies", "mcv");

    public static final String KIND_LETTERS = "dfm";

    static StatisticsObject read(int oid, WireReader in) {
        return new StatisticsObject(
                oid,
                in.varintAsInt(),
                in.text(),
                in.varintAsInt(),
                FieldCodec.readNumbers(in),
                FieldCodec.readList(in, FieldCodec::readExpression),
                in.text(),
                in.varintAsInt() - 1);
    }

    @Override
    public void write(WireWriter out) {
        FieldCodec.writeNumbers(out.varint(schemaOid).text(name).varint(tableOid), columns);
        FieldCodec.writeList(out, expressions, FieldCodec::writeExpression);
        out.text(kinds).varint(target + 1L);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.STATISTICS;
    }

    @Override
    public List<Dependency> dependencies() {
        List<Integer> used =
                Stream.concat(
                                columns.stream(),
                                expressions.stream().flatMap(each -> each.columns().stream()))
                        .distinct()
                        .toList();
        return Stream.concat(
                        (used.isEmpty() ? List.of(0) : used)
                                .stream()
                                        .map(column ->
                                                new Dependency(
                                                        tableOid, column, Strength.AUTOMATIC)),
                        expressions.stream()
                                .flatMap(each -> each.bindings().objects().stream())
                                .map(Dependency::on))
                .toList();
    }

    @Override
    public StatisticsObject renamed(int newSchemaOid, String newName) {
        return new StatisticsObject(
                oid, newSchemaOid, newName, tableOid, columns, expressions, kinds, target);
    }

    public StatisticsObject withTarget(int newTarget) {
        return new StatisticsObject(
                oid, schemaOid, name, tableOid, columns, expressions, kinds, newTarget);
    }

    public StatisticsObject mapExpressions(UnaryOperator<StoredExpression> change) {
        return new StatisticsObject(
                oid,
                schemaOid,
                name,
                tableOid,
                columns,
                expressions.stream().map(change).toList(),
                kinds,
                target);
    }
}
