package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.Bytes;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.program.StreamProgram;
import io.capstan.dynamo.program.StreamRecord;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.Storage;
import io.capstan.dynamo.store.Table;
import io.capstan.dynamo.table.ChangeStream;
import io.capstan.dynamo.table.RowKeys;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ErrorType;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// The API of DynamoDB Streams. A stream has one shard for each slot of its table, from its
/// beginning to its end.
final class StreamOperations {
    private static final Pattern STREAM_ARN =
            Pattern.compile("(arn:[^/]++/[^/]++)/stream/([^/]++)");
    private static final Pattern SEQUENCE_NUMBER = Pattern.compile("1([0-9]{18})([0-9]{4})");

    /// Above the number of every record. A closed shard names it as its end.
    private static final long LAST_NUMBER = 999_999_999_999_999_999L;

    private record Found(Table table, ChangeStream stream) {}

    private StreamOperations() {}

    static Promise<Json.Obj> list(Call call) {
        Input input = call.input();
        int limit = (int) input.number("Limit", 100);
        Matcher start =
                input.has("ExclusiveStartStreamArn")
                        ? parts(input.text("ExclusiveStartStreamArn"))
                        : null;
        String afterTable = start == null ? "" : Call.tableOfArn(start.group(1));
        List<Json.Obj> streams = new ArrayList<>();
        Predicate<TableDefinition> visitor =
                table -> {
                    if (table.name().compareTo(afterTable) < 0 || !call.maySee(table.name()))
                        return true;
                    for (ChangeStream stream : table.allStreams())
                        if (stream.isRetainedAt(call.nowMillis())
                                && (start == null
                                        || !table.name().equals(afterTable)
                                        || stream.label().compareTo(start.group(2)) > 0))
                            streams.add(summary(call, table, stream));
                    return streams.size() <= limit;
                };
        Promise<?> visited =
                input.has("TableName")
                        ? TableOperations.find(call, call.describable(input.text("TableName")))
                                .map(visitor::test)
                        : call.catalog()
                                .visit(
                                        afterTable.substring(
                                                0, Math.max(0, afterTable.length() - 1)),
                                        true,
                                        visitor);
        return visited.map(_ ->
                streams.size() <= limit
                        ? new Json.Obj().put("Streams", Json.of(streams))
                        : new Json.Obj()
                                .put("Streams", Json.of(streams.subList(0, limit)))
                                .put(
                                        "LastEvaluatedStreamArn",
                                        new Input(streams.get(limit - 1)).text("StreamArn")));
    }

    private static Json.Obj summary(Call call, TableDefinition table, ChangeStream stream) {
        return new Json.Obj()
                .put("StreamArn", call.arn(table.name()) + "/stream/" + stream.label())
                .put("TableName", table.name())
                .put("StreamLabel", stream.label());
    }

    private static Matcher parts(String arn) {
        Matcher parts = STREAM_ARN.matcher(arn);
        if (!parts.matches()) throw ApiException.validation("Invalid StreamArn");
        return parts;
    }

    /// With the latest definition, since only that tells whether the stream is enabled.
    private static Promise<Found> find(Call call, String arn) {
        Matcher parts = parts(arn);
        ApiException notFound =
                new ApiException(
                        ErrorType.RESOURCE_NOT_FOUND,
                        "Requested resource not found: Stream: " + arn + " not found");
        return call.catalog()
                .load(call.authorized(Call.tableOfArn(parts.group(1)), Privilege.READ))
                .recover(
                        ApiException.class,
                        error -> {
                            throw error.type() == ErrorType.RESOURCE_NOT_FOUND ? notFound : error;
                        })
                .map(table ->
                        new Found(
                                table,
                                table.definition().allStreams().stream()
                                        .filter(stream ->
                                                stream.label().equals(parts.group(2))
                                                        && stream.isRetainedAt(call.nowMillis()))
                                        .findFirst()
                                        .orElseThrow(() -> notFound)));
    }

    static Promise<Json.Obj> describe(Call call) {
        Input input = call.input();
        return find(call, input.text("StreamArn"))
                .map(found -> {
                    TableDefinition table = found.table().definition();
                    ChangeStream stream = found.stream();
                    boolean isChanging =
                            !table.isInstalled() && stream.equals(table.allStreams().getLast());
                    Json.Obj description =
                            summary(call, table, stream)
                                    .put(
                                            "StreamStatus",
                                            (stream.isEnabled() ? "ENABL" : "DISABL")
                                                    + (isChanging ? "ING" : "ED"))
                                    .put("StreamViewType", stream.view().name())
                                    .put(
                                            "CreationRequestDateTime",
                                            TableDescription.time(stream.createdMillis()))
                                    .put("KeySchema", TableDescription.keySchema(table.key()));
                    int limit = (int) input.number("Limit", 100);
                    List<Integer> slots =
                            IntStream.range(
                                            0,
                                            input.has("ShardFilter")
                                                    ? 0
                                                    : table.rules().slots().count())
                                    .filter(slot ->
                                            shardId(stream, slot)
                                                            .compareTo(
                                                                    input.text(
                                                                            "ExclusiveStartShardId",
                                                                            ""))
                                                    > 0)
                                    .limit(limit + 1)
                                    .boxed()
                                    .toList();
                    if (slots.size() > limit)
                        description.put(
                                "LastEvaluatedShardId", shardId(stream, slots.get(limit - 1)));
                    description.put(
                            "Shards",
                            Json.of(
                                    slots.stream()
                                            .limit(limit)
                                            .map(slot -> shard(stream, slot))
                                            .toList()));
                    return new Json.Obj().put("StreamDescription", description);
                });
    }

    private static Json shard(ChangeStream stream, int slot) {
        Json.Obj range = new Json.Obj().put("StartingSequenceNumber", sequenceNumber(0, slot));
        if (!stream.isEnabled())
            range.put("EndingSequenceNumber", sequenceNumber(LAST_NUMBER, slot));
        return new Json.Obj()
                .put("ShardId", shardId(stream, slot))
                .put("SequenceNumberRange", range);
    }

    private static String shardId(ChangeStream stream, int slot) {
        return String.format(Locale.ROOT, "shardId-%020d-%08x", stream.createdMillis(), slot);
    }

    private static String sequenceNumber(long number, int slot) {
        return String.format(Locale.ROOT, "1%018d%04d", number, slot);
    }

    static Promise<Json.Obj> getIterator(Call call) {
        Input input = call.input();
        String type = input.text("ShardIteratorType");
        if (type.endsWith("SEQUENCE_NUMBER") != input.has("SequenceNumber"))
            throw ApiException.validation(
                    "A SequenceNumber must be specified if and only if the ShardIteratorType is AT_SEQUENCE_NUMBER or AFTER_SEQUENCE_NUMBER");
        return find(call, input.text("StreamArn"))
                .then(found -> {
                    int slot =
                            IntStream.range(0, found.table().rules().slots().count())
                                    .filter(each ->
                                            shardId(found.stream(), each)
                                                    .equals(input.text("ShardId")))
                                    .findFirst()
                                    .orElseThrow(() ->
                                            new ApiException(
                                                    ErrorType.RESOURCE_NOT_FOUND,
                                                    "Requested resource not found: Shard does not exist"));
                    long number =
                            input.has("SequenceNumber")
                                    ? number(input.text("SequenceNumber"), slot)
                                    : 0;
                    return read(call, found, slot, number, 1)
                            .map(page -> {
                                long now = call.nowMillis();
                                boolean isKept =
                                        !page.records().isEmpty()
                                                && page.records().getFirst().number() == number;
                                if (number > page.lastNumber()
                                        && (number < LAST_NUMBER || found.stream().isEnabled()))
                                    throw invalidSequenceNumber();
                                // A restore or recovery may have undone the record.
                                if (number > 0
                                        && number < LAST_NUMBER
                                        && !isKept
                                        && (page.epochMillis() > 0
                                                || isTrimmed(found.stream().createdMillis(), now)))
                                    throw trimmed();
                                long from =
                                        type.equals("LATEST")
                                                ? page.lastNumber() + 1
                                                : type.startsWith("AFTER") ? number + 1 : number;
                                long needed = isKept ? page.records().getFirst().millis() : now;
                                return new Json.Obj()
                                        .put(
                                                "ShardIterator",
                                                new ShardIterator(
                                                                input.text("StreamArn"),
                                                                slot,
                                                                from,
                                                                needed,
                                                                Math.max(now, page.epochMillis()))
                                                        .text());
                            });
                });
    }

    private static long number(String sequenceNumber, int slot) {
        Matcher parts = SEQUENCE_NUMBER.matcher(sequenceNumber);
        if (!parts.matches() || Integer.parseInt(parts.group(2)) != slot)
            throw invalidSequenceNumber();
        return Long.parseLong(parts.group(1));
    }

    private static ApiException invalidSequenceNumber() {
        return ApiException.validation("Invalid SequenceNumber for the shard");
    }

    private static boolean isTrimmed(long millis, long nowMillis) {
        return nowMillis - millis >= ChangeStream.RETENTION.toMillis();
    }

    private static ApiException trimmed() {
        return new ApiException(
                ErrorType.TRIMMED_DATA_ACCESS,
                "The operation attempted to read past the oldest stream record in a shard.");
    }

    private static Promise<StreamProgram.Page> read(
            Call call, Found found, int slot, long from, int limit) {
        WriteRules rules = found.table().rules();
        return call.storage()
                .call(
                        found.table(),
                        StreamProgram.call(
                                rules, rules.slots().prefix(slot), found.stream(), from, limit))
                .recover(
                        ApiException.class,
                        error -> {
                            // The table has just been found, and a consumer gives up a stream that
                            // is not.
                            throw error.type() == ErrorType.RESOURCE_NOT_FOUND
                                    ? Storage.unavailable("this node cannot reach the table yet")
                                    : error;
                        });
    }

    static Promise<Json.Obj> getRecords(Call call) {
        ShardIterator iterator = ShardIterator.parse(call.input().text("ShardIterator"));
        long now = call.nowMillis();
        if (now - iterator.issuedMillis() > ShardIterator.LIFE.toMillis())
            throw new ApiException(
                    ErrorType.EXPIRED_ITERATOR, "Iterator expired. An iterator lasts 15 minutes");
        return find(call, iterator.streamArn())
                .then(found -> {
                    if (iterator.slot() >= found.table().rules().slots().count())
                        throw ShardIterator.invalid();
                    return read(
                                    call,
                                    found,
                                    iterator.slot(),
                                    iterator.from(),
                                    (int) call.input().number("Limit", 1000))
                            .map(page -> {
                                if (isTrimmed(iterator.neededMillis(), call.nowMillis()))
                                    throw trimmed();
                                if (iterator.issuedMillis() < page.epochMillis())
                                    throw new ApiException(
                                            ErrorType.EXPIRED_ITERATOR,
                                            "Iterator expired. The table was restored or recovered since");
                                List<StreamRecord> records =
                                        call.memory().holdFirst(page.records());
                                Json.Obj answer =
                                        new Json.Obj()
                                                .put(
                                                        "Records",
                                                        Json.of(
                                                                records.stream()
                                                                        .map(each ->
                                                                                record(
                                                                                        call,
                                                                                        found,
                                                                                        iterator
                                                                                                .slot(),
                                                                                        each))
                                                                        .toList()));
                                if (records.isEmpty()
                                        && !page.isOpen()
                                        && !found.stream().isEnabled()) return answer;
                                long from =
                                        records.isEmpty()
                                                ? iterator.from()
                                                : records.getLast().number() + 1;
                                long needed = records.isEmpty() ? now : records.getLast().millis();
                                return answer.put(
                                        "NextShardIterator",
                                        new ShardIterator(
                                                        iterator.streamArn(),
                                                        iterator.slot(),
                                                        from,
                                                        needed,
                                                        Math.max(now, page.epochMillis()))
                                                .text());
                            });
                });
    }

    private static Json record(Call call, Found found, int slot, StreamRecord record) {
        String sequenceNumber = sequenceNumber(record.number(), slot);
        Json.Obj change =
                new Json.Obj()
                        .put("ApproximateCreationDateTime", record.millis() / 1000)
                        .put("Keys", ValueJson.ofItem(record.key()));
        if (record.after() != null) change.put("NewImage", ValueJson.ofItem(record.after()));
        if (record.before() != null) change.put("OldImage", ValueJson.ofItem(record.before()));
        long bytes =
                Stream.of(record.key(), record.before(), record.after())
                        .filter(Objects::nonNull)
                        .mapToLong(Item::itemSize)
                        .sum();
        change.put("SequenceNumber", sequenceNumber)
                .put("SizeBytes", bytes)
                .put("StreamViewType", found.stream().view().name());
        Json.Obj json =
                new Json.Obj()
                        .put(
                                "eventID",
                                RowKeys.digest(
                                                Bytes.utf8(
                                                        found.table().rules().incarnation()
                                                                + "/"
                                                                + sequenceNumber))
                                        .hex())
                        .put("eventName", record.event().name())
                        .put("eventVersion", "1.1")
                        .put("eventSource", "aws:dynamodb")
                        .put("awsRegion", call.region().get())
                        .put("dynamodb", change);
        return record.isExpiry()
                ? json.put(
                        "userIdentity",
                        new Json.Obj()
                                .put("PrincipalId", "dynamodb.amazonaws.com")
                                .put("Type", "Service"))
                : json;
    }
}
