package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// A user's operator: another way to call a function.
///
/// @param operands one for a prefix operator, else two
/// @param hints the clauses for an optimizer, each as `name=value`, which are kept for the catalog
///   alone
public record OperatorDefinition(
        int oid,
        int schemaOid,
        String name,
        List<DeclaredType> operands,
        DeclaredType result,
        FunctionReference function,
        List<String> hints)
        implements SchemaObject {
    static final int TAG = 36;

    @Override
    public SchemaObjectKind kind() {
        return SchemaObjectKind.OPERATOR;
    }

    @Override
    public int tag() {
        return TAG;
    }

    public Optional<String> hint(String clause) {
        return hints.stream()
                .filter(each -> each.startsWith(clause + "="))
                .map(each -> each.substring(clause.length() + 1))
                .findFirst();
    }

    @Override
    public List<SqlType> identityArguments() {
        return operands.stream().map(DeclaredType::asType).toList();
    }

    @Override
    public List<Dependency> dependencies() {
        return Stream.concat(
                        identityArguments().stream().map(Dependency::on),
                        Stream.of(Dependency.on(result.asType()), Dependency.on(function.oid())))
                .filter(each -> each.oid() != 0)
                .distinct()
                .toList();
    }

    @Override
    public OperatorDefinition renamed(int newSchemaOid, String newName) {
        return new OperatorDefinition(
                oid, newSchemaOid, newName, operands, result, function, hints);
    }

    @Override
    public OperatorDefinition mapTypes(UnaryOperator<SqlType> change) {
        return new OperatorDefinition(
                oid,
                schemaOid,
                name,
                operands.stream().map(type -> type.map(change)).toList(),
                result.map(change),
                function,
                hints);
    }

    @Override
    public void write(WireWriter out) {
        FieldCodec.writeList(
                out.varint(schemaOid).text(name), operands, RoutineDefinition::writeType);
        RoutineDefinition.writeType(out, result);
        function.write(out);
        FieldCodec.writeList(out, hints, WireWriter::text);
    }

    static OperatorDefinition read(int oid, WireReader in) {
        return new OperatorDefinition(
                oid,
                in.varintAsInt(),
                in.text(),
                FieldCodec.readList(in, RoutineDefinition::readType),
                RoutineDefinition.readType(in),
                FunctionReference.read(in),
                FieldCodec.readList(in, WireReader::text));
    }
}
