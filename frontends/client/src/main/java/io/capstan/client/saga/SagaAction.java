package io.capstan.client.saga;

import io.capstan.core.Internal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// What a step or its compensation does.
public sealed interface SagaAction {
    /// One serializable transaction on key-value tables. It takes effect at most once.
    record Transaction(List<KeyOperation> operations) implements SagaAction {
        public Transaction {
            operations = List.copyOf(operations);
            InvalidSagaException.unless(!operations.isEmpty(), "a transaction has no operations");
        }
    }

    /// One serializable SQL transaction. It takes effect at most once.
    record Sql(String database, List<SqlStatement> statements) implements SagaAction {
        public Sql {
            statements = List.copyOf(statements);
            InvalidSagaException.unless(
                    database.matches("[A-Za-z0-9_-]{1,40}"),
                    "'" + database + "' cannot name a database");
            InvalidSagaException.unless(!statements.isEmpty(), "a SQL step has no statements");
        }
    }

    /// A request that is sent at least once, always with the same `Idempotency-Key`. The body of
    /// its answer is the step's result.
    ///
    /// @param url may have references in its path and query, whose values are percent-encoded
    /// @param headers their values may have references
    /// @param body is sent as JSON. Its texts may have references; one that is nothing but a
    ///   reference is replaced by the value, whatever its type.
    /// @param timeout for each attempt
    record Http(
            String method,
            String url,
            Map<String, String> headers,
            Optional<SagaValue> body,
            Duration timeout)
            implements SagaAction {
        public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

        public Http {
            headers = Collections.unmodifiableMap(new TreeMap<>(headers));
            timeout = InvalidSagaException.requireTime("a timeout", timeout);
            HttpRules.check(method, url, headers, body.isPresent(), timeout);
            body.ifPresent(value -> addTexts(value, new ArrayList<>()).forEach(Template::parse));
        }

        public Http withHeader(String name, String value) {
            Map<String, String> more = new TreeMap<>(headers);
            more.put(name, value);
            return new Http(method, url, more, body, timeout);
        }

        /// `json` is anything that [SagaValue#of] converts.
        public Http withBody(Object json) {
            return new Http(method, url, headers, Optional.of(SagaValue.of(json)), timeout);
        }

        public Http withTimeout(Duration time) {
            return new Http(method, url, headers, body, time);
        }
    }

    static Transaction transaction(KeyOperation... operations) {
        return new Transaction(List.of(operations));
    }

    static Sql sql(String database, SqlStatement... statements) {
        return new Sql(database, List.of(statements));
    }

    static Http http(String method, String url) {
        return new Http(
                method, url, Collections.emptyMap(), Optional.empty(), Http.DEFAULT_TIMEOUT);
    }

    /// The references in all its texts.
    @Internal
    default List<Template.Reference> references() {
        List<String> texts = new ArrayList<>();
        switch (this) {
            case Transaction all -> all.operations().forEach(each -> addTexts(each, texts));
            case Sql sql -> sql.statements().forEach(each -> texts.addAll(each.parameters()));
            case Http http -> {
                texts.add(http.url());
                texts.addAll(http.headers().values());
                http.body().ifPresent(body -> addTexts(body, texts));
            }
        }
        return texts.stream().flatMap(text -> Template.parse(text).references().stream()).toList();
    }

    private static void addTexts(KeyOperation operation, List<String> texts) {
        texts.add(operation.key());
        if (operation instanceof KeyOperation.Put put) texts.add(put.value());
        if (operation instanceof KeyOperation.Add add) texts.add(add.amount());
        if (operation instanceof KeyOperation.Require require) texts.add(require.value());
    }

    private static List<String> addTexts(SagaValue value, List<String> texts) {
        if (value instanceof SagaValue.Text text) texts.add(text.value());
        if (value instanceof SagaValue.Items list)
            list.items().forEach(item -> addTexts(item, texts));
        if (value instanceof SagaValue.Fields object)
            object.fields().values().forEach(field -> addTexts(field, texts));
        return texts;
    }
}
