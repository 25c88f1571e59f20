package io.capstan.sql.schema;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.syntax.RoutineDdl.Mode;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A function, procedure or aggregate. Its body is stored as text, which each session compiles for
/// itself.
///
/// @param result for a set, the type of one value; `record` if several parameters are for output
/// @param uses what its defaults and a standard body depend on
public record RoutineDefinition(
        int oid,
        int schemaOid,
        String name,
        SchemaObjectKind kind,
        List<Parameter> parameters,
        DeclaredType result,
        boolean returnsSet,
        Body body,
        RoutineOptions options,
        List<Dependency> uses)
        implements SchemaObject {
    static final int TAG = 35;

    /// The name is empty if there is none. The default is SQL.
    public record Parameter(
            String name, Mode mode, DeclaredType type, @Nullable String defaultSql) {}

    /// How a body is written. A `STANDARD` one is SQL that starts with RETURN or BEGIN ATOMIC.
    public enum Language {
        SQL,
        STANDARD,
        PLPGSQL,
        INTERNAL;

        /// As in `pg_language`.
        public String sqlName() {
            return (this == STANDARD ? SQL : this).name().toLowerCase(Locale.ROOT);
        }
    }

    /// The code of a routine. Only an aggregate has an `aggregation`, and its language is
    /// `INTERNAL`.
    public record Body(Language language, String text, @Nullable Aggregation aggregation) {
        public Body(Language language, String text) {
            this(language, text, null);
        }

        private static Body read(WireReader in) {
            return new Body(
                    FieldCodec.readConstant(in, Language.values()),
                    in.text(),
                    in.bool() ? Aggregation.read(in) : null);
        }

        private void write(WireWriter out) {
            out.text(language.name()).text(text).bool(aggregation != null);
            if (aggregation != null) aggregation.write(out);
        }
    }

    /// The procedure that a DO statement stands for.
    public static RoutineDefinition ofBlock(String text) {
        return new RoutineDefinition(
                0,
                0,
                "inline_code_block",
                SchemaObjectKind.FUNCTION,
                List.of(),
                new DeclaredType.Concrete(SqlType.VOID),
                false,
                new Body(Language.PLPGSQL, text),
                RoutineOptions.usual(false),
                List.of());
    }

    public boolean isProcedure() {
        return kind == SchemaObjectKind.PROCEDURE;
    }

    public boolean isTrigger() {
        return result.is(SqlType.of(TypeKind.TRIGGER));
    }

    public List<Parameter> inputs() {
        return parameters.stream().filter(parameter -> parameter.mode().isInput()).toList();
    }

    public List<Parameter> outputs() {
        return parameters.stream().filter(parameter -> parameter.mode().isOutput()).toList();
    }

    /// Whether a call has an argument for it. CALL has one for every parameter.
    public boolean isPassed(Parameter parameter) {
        return isProcedure() || parameter.mode().isInput();
    }

    /// Whether its result is a row of its output parameters.
    public boolean returnsOutputRow() {
        return outputs().size() > (isProcedure() ? 0 : 1);
    }

    @Override
    public List<SqlType> identityArguments() {
        return inputs().stream().map(parameter -> parameter.type().asType()).toList();
    }

    @Override
    public List<Dependency> dependencies() {
        Stream<Dependency> types =
                Stream.concat(parameters.stream().map(Parameter::type), Stream.of(result))
                        .map(type -> Dependency.on(type.asType()));
        return Stream.concat(types, uses.stream()).distinct().toList();
    }

    @Override
    public RoutineDefinition renamed(int newSchemaOid, String newName) {
        return new RoutineDefinition(
                oid,
                newSchemaOid,
                newName,
                kind,
                parameters,
                result,
                returnsSet,
                body,
                options,
                uses);
    }

    @Override
    public RoutineDefinition mapTypes(UnaryOperator<SqlType> change) {
        UnaryOperator<DeclaredType> mapped = type -> type.map(change);
        Aggregation aggregation = body.aggregation();
        List<Parameter> changed =
                parameters.stream()
                        .map(each ->
                                new Parameter(
                                        each.name(),
                                        each.mode(),
                                        mapped.apply(each.type()),
                                        each.defaultSql()))
                        .toList();
        return new RoutineDefinition(
                oid,
                schemaOid,
                name,
                kind,
                changed,
                mapped.apply(result),
                returnsSet,
                aggregation == null
                        ? body
                        : new Body(body.language(), body.text(), aggregation.mapTypes(mapped)),
                options,
                uses);
    }

    public RoutineDefinition withBodyText(String text) {
        return with(parameters, new Body(body.language(), text, body.aggregation()), uses);
    }

    public RoutineDefinition mapDefaults(UnaryOperator<String> change) {
        return with(
                parameters.stream()
                        .map(old ->
                                old.defaultSql() == null
                                        ? old
                                        : new Parameter(
                                                old.name(),
                                                old.mode(),
                                                old.type(),
                                                change.apply(old.defaultSql())))
                        .toList(),
                body,
                uses);
    }

    public RoutineDefinition withOid(int newOid) {
        return new RoutineDefinition(
                newOid, schemaOid, name, kind, parameters, result, returnsSet, body, options, uses);
    }

    public boolean isPolymorphic() {
        return parameters.stream()
                .anyMatch(parameter -> parameter.type() instanceof DeclaredType.Polymorphic);
    }

    public RoutineDefinition with(RoutineOptions changed) {
        return new RoutineDefinition(
                oid, schemaOid, name, kind, parameters, result, returnsSet, body, changed, uses);
    }

    public RoutineDefinition with(
            List<Parameter> newParameters, Body newBody, List<Dependency> newUses) {
        return new RoutineDefinition(
                oid,
                schemaOid,
                name,
                kind,
                newParameters,
                result,
                returnsSet,
                newBody,
                options,
                newUses);
    }

    @Override
    public int tag() {
        return TAG;
    }

    @Override
    public void write(WireWriter out) {
        out.varint(schemaOid).text(name).text(kind.name());
        FieldCodec.writeList(
                out,
                parameters,
                (_, parameter) -> {
                    writeType(
                            out.text(parameter.name()).text(parameter.mode().name()),
                            parameter.type());
                    out.text(Objects.requireNonNullElse(parameter.defaultSql(), ""));
                });
        writeType(out, result);
        body.write(out.bool(returnsSet));
        options.write(out);
        FieldCodec.writeList(out, uses, (_, used) -> out.i32(used.oid()).varint(used.column()));
    }

    static RoutineDefinition read(int oid, WireReader in) {
        return new RoutineDefinition(
                oid,
                in.varintAsInt(),
                in.text(),
                FieldCodec.readConstant(in, SchemaObjectKind.values()),
                FieldCodec.readList(in, RoutineDefinition::readParameter),
                readType(in),
                in.bool(),
                Body.read(in),
                RoutineOptions.read(in),
                FieldCodec.readList(in, _ -> Dependency.onColumn(in.i32(), in.varintAsInt())));
    }

    private static Parameter readParameter(WireReader in) {
        String name = in.text();
        Mode mode = FieldCodec.readConstant(in, Mode.values());
        DeclaredType type = readType(in);
        String defaultSql = in.text();
        return new Parameter(name, mode, type, defaultSql.isEmpty() ? null : defaultSql);
    }

    static void writeType(WireWriter out, DeclaredType type) {
        switch (type) {
            case DeclaredType.Concrete(SqlType concrete) ->
                    FieldCodec.writeType(out.bool(false), concrete);
            case DeclaredType.Polymorphic polymorphic -> out.bool(true).text(polymorphic.name());
        }
    }

    static DeclaredType readType(WireReader in) {
        return in.bool()
                ? FieldCodec.readConstant(in, DeclaredType.Polymorphic.values())
                : new DeclaredType.Concrete(FieldCodec.readType(in));
    }
}
