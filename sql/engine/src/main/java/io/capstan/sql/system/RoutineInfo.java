package io.capstan.sql.system;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.DeclaredType;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.function.compat.LaterBuiltIns;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.RoutineDefinition.Parameter;
import io.capstan.sql.schema.RoutineOptions;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.RoutineDdl.Mode;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.table.CatalogRoutines;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A user's routine as a session sees it: its names, and the SQL that defines it.
record RoutineInfo(CatalogObjects objects, RoutineDefinition definition) implements SchemaMember {
    static Stream<RoutineInfo> all(CatalogObjects objects) {
        return objects.catalog().objects(RoutineDefinition.class).stream()
                .map(routine -> new RoutineInfo(objects, routine));
    }

    static Optional<RoutineInfo> find(CatalogObjects objects, long oid) {
        return objects.catalog()
                .object(RoutineDefinition.class, (int) oid)
                .map(routine -> new RoutineInfo(objects, routine));
    }

    /// Those that the name can mean. One hides another with the same arguments in a later schema.
    static Stream<RoutineInfo> named(CatalogObjects objects, QualifiedName name) {
        Set<List<Integer>> seen = new LinkedHashSet<>();
        Stream<String> schemas =
                name.schema() != null
                        ? Stream.of(name.schema())
                        : objects.session().searchPath().stream()
                                .filter(each -> !SchemaDefinition.namesTemporary(each));
        return schemas.flatMap(schema -> objects.catalog().schema(schema).stream())
                .flatMap(schema ->
                        objects
                                .catalog()
                                .named(RoutineDefinition.class, schema.oid(), name.name())
                                .stream())
                .map(routine -> new RoutineInfo(objects, routine))
                .filter(routine -> seen.add(routine.inputOids()));
    }

    public int oid() {
        return definition.oid();
    }

    @Override
    public String name() {
        return definition.name();
    }

    @Override
    public SchemaDefinition schema() {
        return objects.catalog().schema(definition.schemaOid());
    }

    List<Integer> inputOids() {
        return definition.identityArguments().stream().map(SqlType::oid).toList();
    }

    boolean takes(List<String> typeNames) {
        return typeNames.stream()
                .map(type ->
                        objects.session().declaredType(Parser.parseTypeName(type)).asType().oid())
                .toList()
                .equals(inputOids());
    }

    private Stream<RoutineInfo> namesakes() {
        return named(objects, QualifiedName.of(name(), 0));
    }

    private Stream<FunctionDefinition> builtInNamesakes() {
        return objects.session().functionCatalog().overloads(name()).stream()
                .filter(builtIn ->
                        !hidesLaterBuiltIns() || !LaterBuiltIns.hasFunction(builtIn.signature()));
    }

    boolean hidesLaterBuiltIns() {
        return EarlierRules.hidesBuiltIn(objects.catalog(), oid());
    }

    boolean isVisible() {
        return namesakes().anyMatch(other -> other.oid() == oid())
                && builtInNamesakes()
                        .noneMatch(other ->
                                other.signature().parameters().stream()
                                        .map(part -> part.type().asType().oid())
                                        .toList()
                                        .equals(inputOids()));
    }

    /// As `regproc` prints it: with its schema, unless no other function has its name.
    String uniqueName() {
        return isVisible() && namesakes().count() + builtInNamesakes().count() == 1
                ? Identifiers.quote(name())
                : fullName();
    }

    /// As `regprocedure` prints it.
    String nameWithTypes() {
        return definition.inputs().stream()
                .map(input -> typeName(input.type()))
                .collect(
                        Collectors.joining(
                                ",",
                                (isVisible() ? Identifiers.quote(name()) : fullName()) + "(",
                                ")"));
    }

    private String fullName() {
        return CatalogRoutines.sqlName(objects.catalog(), definition);
    }

    String typeName(DeclaredType type) {
        return type instanceof DeclaredType.Concrete(SqlType concrete)
                        && (concrete.userType() != null || concrete.kind().isLaterBuiltIn())
                ? objects.session()
                        .objectName(TypeKind.REGTYPE, Integer.toUnsignedLong(concrete.oid()))
                : type.asType().displayName();
    }

    Optional<String> defaultOf(Parameter parameter) {
        return Optional.ofNullable(parameter.defaultSql())
                .map(new DefinitionPrinter(objects, false)::expression);
    }

    /// `position` counts all parameters, from 1.
    Optional<String> defaultAt(int position) {
        return position < 1 || position > definition.parameters().size()
                ? Optional.empty()
                : defaultOf(definition.parameters().get(position - 1));
    }

    String argumentsSql(boolean withDefaults) {
        List<String> parts = new ArrayList<>();
        for (Parameter parameter : definition.parameters()) {
            if (parameter.mode() == Mode.TABLE) continue;
            String mode =
                    parameter.mode() == Mode.IN && !definition.isProcedure()
                            ? ""
                            : parameter.mode() + " ";
            parts.add(
                    mode
                            + nameAndType(parameter)
                            + defaultOf(parameter)
                                    .filter(_ -> withDefaults)
                                    .map(sql -> " DEFAULT " + sql)
                                    .orElse(""));
        }
        return String.join(", ", parts);
    }

    private String nameAndType(Parameter parameter) {
        return (parameter.name().isEmpty() ? "" : Identifiers.quote(parameter.name()) + " ")
                + typeName(parameter.type());
    }

    /// Empty for a procedure.
    Optional<String> resultSql() {
        if (definition.isProcedure()) return Optional.empty();
        if (definition.outputs().stream().anyMatch(output -> output.mode() == Mode.TABLE))
            return Optional.of(
                    definition.outputs().stream()
                            .map(this::nameAndType)
                            .collect(Collectors.joining(", ", "TABLE(", ")")));
        return Optional.of(
                (definition.returnsSet() ? "SETOF " : "") + typeName(definition.result()));
    }

    Optional<String> standardBody() {
        return objects.session().bodyText(definition).map(new ShownNames(objects)::in);
    }

    /// The text of `pg_get_functiondef`.
    String createSql() {
        if (definition.kind() == SchemaObjectKind.AGGREGATE)
            throw SqlErrors.of(
                    SqlState.WRONG_OBJECT_TYPE, "\"%s\" is an aggregate function", name());
        var sql =
                new StringBuilder(
                        "CREATE OR REPLACE "
                                + definition.kind().keywords()
                                + " "
                                + fullName()
                                + "("
                                + argumentsSql(true)
                                + ")\n");
        resultSql().ifPresent(result -> sql.append(" RETURNS ").append(result).append('\n'));
        sql.append(" LANGUAGE ").append(definition.body().language().sqlName()).append('\n');
        String properties = properties(definition.options());
        if (!properties.isEmpty()) sql.append(properties).append('\n');
        for (String assignment : definition.options().settings())
            sql.append(setClause(assignment)).append('\n');
        return sql.append(standardBody().orElseGet(this::quotedBody)).append('\n').toString();
    }

    private static String properties(RoutineOptions options) {
        return (options.volatility() == Volatility.VOLATILE ? "" : " " + options.volatility())
                + (options.parallel().equals("unsafe")
                        ? ""
                        : " PARALLEL " + options.parallel().toUpperCase(Locale.ROOT))
                + (options.isStrict() ? " STRICT" : "")
                + (options.isSecurityDefiner() ? " SECURITY DEFINER" : "")
                + (options.isLeakproof() ? " LEAKPROOF" : "")
                + (options.cost() == RoutineOptions.DEFAULT_COST
                        ? ""
                        : " COST " + number(options.cost()))
                + (options.rows() == 0 || options.rows() == RoutineOptions.DEFAULT_ROWS
                        ? ""
                        : " ROWS " + number(options.rows()));
    }

    private static String number(float value) {
        return TextFormat.format(SqlType.FLOAT4, value, TypeContext.UTC);
    }

    private static String setClause(String assignment) {
        String name = assignment.substring(0, assignment.indexOf('='));
        String value = assignment.substring(name.length() + 1);
        Stream<String> values =
                !name.equals("search_path")
                        ? Stream.of(value)
                        : Stream.of(value.split(", *", -1))
                                .map(schema ->
                                        schema.startsWith("\"")
                                                ? schema.substring(1, schema.length() - 1)
                                                        .replace("\"\"", "\"")
                                                : schema);
        return " SET "
                + Identifiers.quote(name)
                + " TO "
                + values.map(Identifiers::quoteLiteral).collect(Collectors.joining(", "));
    }

    private String quotedBody() {
        String text = definition.body().text();
        var quote = new StringBuilder("$" + definition.kind().noun());
        while (text.contains(quote)) quote.append('x');
        return "AS " + quote + "$" + text + quote + "$";
    }
}
