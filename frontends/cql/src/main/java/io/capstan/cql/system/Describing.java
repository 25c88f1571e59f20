package io.capstan.cql.system;

import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.ddl.Description;
import io.capstan.cql.schema.Keyspace;
import io.capstan.cql.schema.Schema;
import io.capstan.cql.schema.Table;
import io.capstan.cql.statement.Response;
import io.capstan.cql.syntax.QualifiedName;
import io.capstan.cql.syntax.Statement;
import io.capstan.cql.syntax.Statement.Subject;
import io.capstan.cql.term.Slot;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Identifiers;
import io.capstan.cql.type.Scalar;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers `DESCRIBE`, in one page.
public final class Describing {
    private Describing() {}

    public static Response.Rows answer(Statement.Describe statement, Schema schema) {
        QualifiedName name = statement.name();
        boolean internals = statement.internals();
        Stream<Keyspace> inScope =
                name.keyspace() == null
                        ? schema.keyspaces().values().stream()
                        : Stream.ofNullable(schema.keyspace(name.keyspace()));
        return switch (statement.subject()) {
            case CLUSTER ->
                    rows(
                            List.of("cluster", "partitioner", "snitch"),
                            List.of(
                                    List.of(
                                            SystemRows.CLUSTER_NAME,
                                            "Murmur3Partitioner",
                                            "GossipingPropertyFileSnitch")));
            case KEYSPACES ->
                    names(
                            schema.keyspaces().values().stream()
                                    .flatMap(keyspace ->
                                            Description.of(keyspace, false, false).stream()));
            case TABLES ->
                    names(
                            inScope.flatMap(keyspace -> keyspace.tables().values().stream())
                                    .map(table -> Description.of(table, false).getFirst()));
            case TYPES ->
                    names(
                            inScope.flatMap(keyspace -> keyspace.types().values().stream())
                                    .map(Description::of));
            case FUNCTIONS, AGGREGATES -> names(Stream.of());
            case SCHEMA, FULL_SCHEMA ->
                    statements(
                            schema.keyspaces().values().stream()
                                    .filter(keyspace ->
                                            statement.subject() == Subject.FULL_SCHEMA
                                                    || !SystemKeyspaces.isReserved(keyspace.name()))
                                    .flatMap(keyspace ->
                                            Description.of(keyspace, true, internals).stream())
                                    .toList());
            case KEYSPACE, ONLY_KEYSPACE ->
                    statements(
                            Description.of(
                                    keyspace(
                                            schema,
                                            name.name().isEmpty() ? name.keyspace() : name.name()),
                                    statement.subject() == Subject.KEYSPACE,
                                    internals));
            case TABLE, INDEX, TYPE ->
                    statements(element(keyspace(schema, name.keyspace()), statement));
            case ELEMENT ->
                    statements(
                            !statement.qualified()
                                            && (name.keyspace() == null
                                                    || schema.keyspace(name.name()) != null)
                                    ? Description.of(keyspace(schema, name.name()), true, internals)
                                    : element(keyspace(schema, name.keyspace()), statement));
        };
    }

    private static Keyspace keyspace(Schema schema, @Nullable String name) {
        if (name == null) throw invalid("No keyspace specified and no current keyspace");
        Keyspace keyspace = schema.keyspace(name);
        if (keyspace == null) throw invalid("'{}' not found in keyspaces", name);
        return keyspace;
    }

    private static List<Description> element(Keyspace keyspace, Statement.Describe statement) {
        String name = statement.name().name();
        Subject subject = statement.subject();
        Table table = keyspace.tables().get(name);
        Table indexed = keyspace.tableWithIndex(name);
        CqlType.UserType type = keyspace.types().get(name);
        if (table != null && (subject == Subject.TABLE || subject == Subject.ELEMENT))
            return Description.of(table, statement.internals());
        if (indexed != null && (subject == Subject.INDEX || subject == Subject.ELEMENT)) {
            return indexed.indexes().stream()
                    .filter(index -> index.name().equals(name))
                    .map(index -> Description.of(indexed, index))
                    .toList();
        }
        if (type != null && subject == Subject.TYPE) return List.of(Description.of(type));
        if (subject == Subject.TYPE)
            throw invalid("User defined type '{}' not found in '{}'", name, keyspace.name());
        if (subject == Subject.INDEX)
            throw invalid("Table for existing index '{}' not found in '{}'", name, keyspace.name());
        throw invalid(
                "{}'{}' not found in keyspace '{}'",
                subject == Subject.TABLE ? "Table " : "",
                name,
                keyspace.name());
    }

    private static Response.Rows names(Stream<Description> objects) {
        return rows(
                List.of("keyspace_name", "type", "name"),
                objects.map(each ->
                                List.of(
                                        Identifiers.quote(each.keyspace()),
                                        each.type(),
                                        Identifiers.quote(each.name())))
                        .toList());
    }

    private static Response.Rows statements(List<Description> objects) {
        return rows(
                List.of("keyspace_name", "type", "name", "create_statement"),
                objects.stream()
                        .map(each ->
                                List.of(
                                        Identifiers.quote(each.keyspace()),
                                        each.type(),
                                        Identifiers.quote(each.name()),
                                        each.statement()))
                        .toList());
    }

    private static Response.Rows rows(List<String> columns, List<List<String>> rows) {
        var content = new BodyWriter();
        for (List<String> row : rows) for (String value : row) content.value(Bytes.utf8(value));
        return new Response.Rows(
                new Response.Heading(
                        "",
                        "describe",
                        columns.stream().map(name -> new Slot(name, Scalar.TEXT)).toList()),
                rows.size(),
                content.toBytes(),
                null);
    }
}
