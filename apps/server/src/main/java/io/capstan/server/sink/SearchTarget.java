package io.capstan.server.sink;

import static io.capstan.server.sink.SearchApi.at;
import static io.capstan.server.sink.SearchApi.text;

import io.capstan.core.catalog.JobNote;
import io.capstan.json.Json;
import io.capstan.json.JsonObject;
import io.capstan.sql.type.SqlType.Field;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkMessage;
import io.capstan.sqlstore.sink.SinkMessage.Document;
import io.capstan.sqlstore.sink.SinkTarget;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/// Keeps an index of OpenSearch or Elasticsearch equal to each table.
///
/// Invariants
/// 1. A document's version is the time of its change, so a repeated or late change undoes nothing.
/// 2. A batch is delivered only if the engine confirms each row: rejections come with status 200.
final class SearchTarget implements SinkTarget {
    private static final String BULK =
            "_bulk?filter_path=items.*.status,items.*.result,items.*.error";

    private final Map<String, SearchIndex> indexes = new TreeMap<>();
    private SearchApi api;

    /// `owner` tells this sink from all others, also from earlier ones of its name.
    SearchTarget(SinkHttpClient http, SinkDefinition sink, String sinkName, String owner) {
        api = new SearchApi(http, () -> {});
        sink.tables()
                .forEach((table, generation) -> {
                    String name = sink.topicOf(table);
                    String resync = sink.resyncCommand(sinkName, List.of(name));
                    indexes.put(name, new SearchIndex(name, owner, generation, resync));
                });
    }

    @Override
    public void proveWith(Runnable proof) {
        api = new SearchApi(api.http(), proof);
    }

    @Override
    public void open() {
        api.http().open();
    }

    @Override
    public Optional<Duration> unfencedTime() {
        return Optional.of(SinkHttpClient.TIMEOUT);
    }

    /// A checkpoint precedes each truncation, so the batch has no earlier row of that table.
    @Override
    public void send(long batchNumber, List<SinkMessage> messages) {
        Set<String> resolved = new TreeSet<>();
        for (SinkMessage message : messages)
            message.document()
                    .ifPresentOrElse(
                            document -> prepare(index(message.topic()), document),
                            () -> resolved.add(message.topic()));
        write(messages.stream().filter(each -> each.kind() != SinkMessage.Kind.MARK).toList());
        for (String topic : resolved)
            api.call(topic, "POST", index(topic).alias(api) + "/_refresh", "");
    }

    private void prepare(SearchIndex index, Document document) {
        if (document.change().op() == 't') index.truncate(api, document.change().time());
        index.map(api, document.columns());
    }

    private void write(List<SinkMessage> rows) {
        if (rows.isEmpty()) return;
        String body = rows.stream().map(this::lines).collect(Collectors.joining());
        Json answer = api.call(rows.getFirst().topic(), "POST", BULK, body);
        if (!(at(answer, "items") instanceof Json.Arr(List<Json> items))
                || items.size() != rows.size()) throw api.unexpectedAnswer();
        for (int i = 0; i < rows.size(); i++)
            requireDone(rows.get(i), at(items.get(i), actionOf(rows.get(i))));
    }

    private String lines(SinkMessage row) {
        Document document = row.document().orElseThrow();
        JsonObject address =
                new JsonObject()
                        .put("_index", index(row.topic()).alias(api))
                        .put("_id", SearchDocuments.idOf(document))
                        .put("version", document.change().time().value())
                        .put("version_type", "external_gte");
        String action = new JsonObject().put(actionOf(row), address) + "\n";
        return row.kind() == SinkMessage.Kind.DELETION
                ? action
                : action + document.change().after() + "\n";
    }

    private static String actionOf(SinkMessage row) {
        return row.kind() == SinkMessage.Kind.DELETION ? "delete" : "index";
    }

    private void requireDone(SinkMessage row, Json item) {
        if (!(at(item, "status") instanceof Json.Num(String digits)) || !digits.matches("\\d{3}"))
            throw api.unexpectedAnswer();
        int status = Integer.parseInt(digits);
        if (status / 100 == 2
                || status == HttpURLConnection.HTTP_CONFLICT
                || text(item, "result").equals("not_found")) return;
        verify(row.topic());
        Json error = at(item, "error");
        String problem =
                "index "
                        + row.topic()
                        + " rejects a row"
                        + columnHint(row, error)
                        + " with status "
                        + status
                        + SearchApi.causes(error);
        if (SinkHttpClient.asksForLess(status))
            throw new TooMuch(problem, Duration.ZERO, status == 429);
        if (SinkHttpClient.mayPass(status)) throw new Failure(problem);
        throw new Failure(
                JobNote.blocked(
                        problem
                                + "; make the index accept it, or correct the row and run: "
                                + index(row.topic()).resyncCommand));
    }

    /// Those who may see a sink may not read its rows, which the engine's reason quotes. So of that
    /// text only the name of a column is shown.
    private static String columnHint(SinkMessage row, Json error) {
        String words = text(error, "reason");
        return row.document().orElseThrow().columns().stream()
                .map(Field::name)
                .filter(column -> words.contains("field [" + column + "]"))
                .findFirst()
                .map(column -> " for its column " + column)
                .orElse("");
    }

    @Override
    public void verify(String topic) {
        index(topic).verify(api);
    }

    private SearchIndex index(String topic) {
        return Objects.requireNonNull(indexes.get(topic));
    }

    @Override
    public void close() {
        indexes.values().forEach(SearchIndex::forgetAlias);
        api.http().close();
    }
}
