package io.capstan.saga.file;

import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.KeyOperation.Comparison;
import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.SqlStatement;
import io.capstan.client.saga.Template;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// Reads what a step or its compensation does, and notes where its references are.
final class ActionReader {
    /// A reference, and the line that has it.
    record Use(Template.Reference reference, int line) {}

    private static final List<String> KINDS = List.of("http", "sql", "transaction");
    private static final List<String> OPERATIONS =
            List.of("get", "put", "delete", "add", "require");
    private static final List<String> CONDITIONS =
            List.of(
                    "exists",
                    "equals",
                    "not_equals",
                    "less_than",
                    "at_most",
                    "more_than",
                    "at_least");

    private final String defaultDatabase;
    private final List<Use> uses = new ArrayList<>();

    ActionReader(String defaultDatabase) {
        this.defaultDatabase = defaultDatabase;
    }

    /// The keys of an action, followed by these.
    static String[] keysAnd(String... others) {
        return Stream.of(KINDS, List.of("database"), List.of(others))
                .flatMap(List::stream)
                .toArray(String[]::new);
    }

    /// Those in the actions that were read, in this order.
    List<Use> uses() {
        return List.copyOf(uses);
    }

    SagaAction read(YamlFields fields) {
        String kind = fields.oneOf(KINDS);
        YamlValue action = fields.required(kind);
        Optional<YamlValue> database = fields.optional("database");
        if (kind.equals("sql")) return sql(action, database);
        if (database.isPresent()) throw database.get().error("only 'sql' has a 'database'");
        if (kind.equals("http")) return http(action);
        List<KeyOperation> operations = action.items().stream().map(this::operation).toList();
        return action.check(() -> new SagaAction.Transaction(operations));
    }

    private String template(YamlValue value) {
        String text = value.text();
        for (Template.Reference reference : value.check(() -> Template.parse(text)).references())
            uses.add(new Use(reference, value.line()));
        return text;
    }

    /// The request grows key by key, so that a refusal gets the line of its key.
    private SagaAction http(YamlValue action) {
        YamlFields fields = action.fields("'http'", "method", "url", "headers", "body", "timeout");
        YamlValue url = fields.required("url");
        SagaAction.Http http = url.check(() -> SagaAction.http("POST", template(url)));
        for (YamlValue method : fields.optional("method").stream().toList())
            http = withMethod(http, method);
        for (YamlValue headers : fields.optional("headers").stream().toList())
            for (Map.Entry<String, YamlValue> header : headers.entries().entrySet())
                http = withHeader(http, header.getKey(), header.getValue());
        for (YamlValue body : fields.optional("body").stream().toList())
            http = withBody(http, body);
        SagaAction.Http complete = http;
        return fields.optional("timeout")
                .map(timeout -> timeout.check(() -> complete.withTimeout(timeout.duration())))
                .orElse(complete);
    }

    private static SagaAction.Http withMethod(SagaAction.Http http, YamlValue method) {
        return method.check(
                () -> SagaAction.http(method.text().toUpperCase(Locale.ROOT), http.url()));
    }

    private SagaAction.Http withHeader(SagaAction.Http http, String name, YamlValue value) {
        if (http.headers().keySet().stream().anyMatch(name::equalsIgnoreCase))
            throw value.error("the header " + name + " is repeated");
        return value.check(() -> http.withHeader(name, template(value)));
    }

    private SagaAction.Http withBody(SagaAction.Http http, YamlValue body) {
        SagaValue json = body.json(this::template);
        if (json instanceof SagaValue.Null) throw body.error("'body' has no value; leave it out");
        // It would be sent as one JSON string, in quotes.
        if (json instanceof SagaValue.Text(String text) && !Template.parse(text).isOneValue())
            throw body.error(
                    "'body' is sent as JSON; write it as a mapping or list, not as a text");
        return body.check(() -> http.withBody(json));
    }

    private SagaAction sql(YamlValue action, Optional<YamlValue> database) {
        List<SqlStatement> statements =
                (action.isList() ? action.items() : List.of(action))
                        .stream().map(this::statement).toList();
        String name = database.map(YamlValue::text).orElse(defaultDatabase);
        return database.orElse(action).check(() -> new SagaAction.Sql(name, statements));
    }

    private SqlStatement statement(YamlValue item) {
        if (!item.isMapping()) return item.check(() -> SqlStatement.of(item.text()));
        YamlFields fields = item.fields("a statement", "statement", "parameters", "expect_rows");
        String[] parameters =
                fields.optional("parameters").map(YamlValue::items).orElse(List.of()).stream()
                        .map(this::template)
                        .toArray(String[]::new);
        YamlValue text = fields.required("statement");
        SqlStatement statement = text.check(() -> SqlStatement.of(text.text(), parameters));
        return fields.optional("expect_rows")
                .map(rows -> statement.expectingRows(rows.count()))
                .orElse(statement);
    }

    private KeyOperation operation(YamlValue item) {
        YamlFields choice = item.fields("an operation", OPERATIONS.toArray(String[]::new));
        String kind = choice.oneOf(OPERATIONS);
        List<String> operands =
                switch (kind) {
                    case "get" -> List.of("as");
                    case "put" -> List.of("value");
                    case "add" -> List.of("amount");
                    case "require" -> CONDITIONS;
                    default -> List.of();
                };
        YamlFields fields =
                new YamlFields(
                        choice.required(kind),
                        "'" + kind + "'",
                        Stream.concat(Stream.of("table", "key"), operands.stream()).toList());
        return item.check(() -> operation(kind, fields));
    }

    private KeyOperation operation(String kind, YamlFields fields) {
        String table = fields.required("table").text();
        String key = template(fields.required("key"));
        return switch (kind) {
            case "get" -> new KeyOperation.Get(table, key, fields.required("as").text());
            case "put" -> new KeyOperation.Put(table, key, template(fields.required("value")));
            case "add" -> new KeyOperation.Add(table, key, template(fields.required("amount")));
            case "require" -> require(table, key, fields);
            default -> new KeyOperation.Delete(table, key);
        };
    }

    private KeyOperation require(String table, String key, YamlFields fields) {
        String condition = fields.oneOf(CONDITIONS);
        YamlValue operand = fields.required(condition);
        Comparison comparison =
                switch (condition) {
                    case "equals" -> Comparison.EQUAL;
                    case "not_equals" -> Comparison.NOT_EQUAL;
                    case "less_than" -> Comparison.LESS;
                    case "at_most" -> Comparison.AT_MOST;
                    case "more_than" -> Comparison.GREATER;
                    case "at_least" -> Comparison.AT_LEAST;
                    default -> operand.bool() ? Comparison.EXISTS : Comparison.ABSENT;
                };
        String value = condition.equals("exists") ? "" : template(operand);
        return new KeyOperation.Require(table, key, comparison, value);
    }
}
