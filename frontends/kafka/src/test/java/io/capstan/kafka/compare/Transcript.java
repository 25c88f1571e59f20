package io.capstan.kafka.compare;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Comparator.comparing;
import static java.util.stream.Collectors.joining;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.StringJoiner;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/// The calls of a round and their answers as text, with every field but those that must differ
/// between two servers.
///
/// - Addresses, ids of nodes, leader epochs, fetch sessions and the wording of messages are left
///   out.
/// - Ids of members and producers are numbered as they were given out. A time from the server's
///   clock is `now`.
/// - Lists are sorted, since Kafka gives many in the order of a hash table. Batches and records
///   keep their order.
final class Transcript {
    private static final Set<String> OMITTED =
            Set.of(
                    "_tagged_fields",
                    "throttle_time_ms",
                    "error_message",
                    "batch_index_error_message",
                    "documentation",
                    "brokers",
                    "cluster_id",
                    "controller_id",
                    "node_id",
                    "host",
                    "port",
                    "client_host",
                    "leader_id",
                    "replica_nodes",
                    "isr_nodes",
                    "leader_epoch",
                    "session_id");
    private static final byte TOPIC_AS_SOURCE = 1;
    private static final int LONGEST_SHOWN_BYTES = 12;

    final List<Client.Call> calls = new ArrayList<>();
    final List<String> answers = new ArrayList<>();
    private final Map<Object, Integer> ids = new HashMap<>();

    void add(Client.Call call, String answer) {
        calls.add(call);
        answers.add(call.api().name + " " + call.version() + " " + answer);
    }

    void add(Client.Call call, Optional<Client.Answer> answer) {
        add(call, answer.map(each -> show(each.fields())).orElse("closed"));
    }

    /// Numbers the id that an answer gives to its caller, if any.
    void noteId(Client.Call call, Client.Answer answer) {
        Object id =
                switch (call.api()) {
                    case JOIN_GROUP -> answer.fields().get("member_id");
                    case INIT_PRODUCER_ID -> answer.fields().get("producer_id");
                    default -> "";
                };
        if (!id.equals("") && !id.equals(-1L)) ids.putIfAbsent(id, ids.size());
    }

    /// In the last answer, any of the other errors counts as this one.
    void countAs(Errors error, Errors... others) {
        for (Errors other : others)
            answers.add(answers.removeLast().replace("=" + other.name(), "=" + error.name()));
    }

    String show(Struct struct) {
        var text = new StringJoiner(" ", "{", "}");
        for (BoundField field : struct.schema().fields())
            if (!OMITTED.contains(field.def.name))
                text.add(
                        field.def.name
                                + "="
                                + show(field.def.name, compared(struct, field.def.name)));
        return text.toString();
    }

    /// Intended: what is dropped here means nothing to a client.
    private static @Nullable Object compared(Struct struct, String field) {
        Object value = struct.get(field);
        boolean hasFailed = struct.hasField("error_code") && struct.getShort("error_code") != 0;
        return switch (field) {
            // Kafka fills these in after some errors. It also names the records that have made it
            // refuse a batch.
            case "log_start_offset", "record_errors" -> hasFailed ? null : value;
            case "member_id" ->
                    hasFailed
                                    && struct.hasField("leader")
                                    && struct.getShort("error_code")
                                            != Errors.MEMBER_ID_REQUIRED.code()
                            ? null
                            : value;
            // For a repeated batch, Kafka gives the producer's own time.
            case "log_append_time_ms" -> (Long) value <= Batches.LATEST_MILLIS ? null : value;
            // The default is one replica on each node, up to three.
            case "replication_factor" -> Math.min((Short) value, 1);
            // Kafka has some defaults as configs of the cluster.
            case "config_source" -> (Byte) value == TOPIC_AS_SOURCE ? "topic" : "default";
            case "aborted_transactions" ->
                    value instanceof Object[] aborted
                            ? dropped(aborted, (MemoryRecords) struct.get("records"))
                            : new Object[0];
            // During a rebalance, Kafka still shows the former assignments.
            case "members" -> {
                if (struct.hasField("group_state")
                        && !struct.getString("group_state").equals("Stable"))
                    for (Object member : (Object[]) value)
                        ((Struct) member).set("member_assignment", ByteBuffer.allocate(0));
                yield value;
            }
            default -> value;
        };
    }

    /// The offsets of the batches that a `read_committed` consumer drops.
    ///
    /// Intended: Kafka names an aborted transaction by its first offset, also if the answer has
    /// none of its batches. Capstan names its first batch in the answer.
    private static Object[] dropped(Object[] aborted, MemoryRecords records) {
        var coming = new PriorityQueue<Struct>(comparing(each -> each.getLong("first_offset")));
        for (Object each : aborted) coming.add((Struct) each);
        Set<Long> aborting = new HashSet<>();
        List<Long> offsets = new ArrayList<>();
        for (RecordBatch batch : records.batches()) {
            while (!coming.isEmpty()
                    && coming.element().getLong("first_offset") <= batch.lastOffset())
                aborting.add(coming.remove().getLong("producer_id"));
            if (!batch.isTransactional() || !aborting.contains(batch.producerId())) continue;
            if (!batch.isControlBatch()) offsets.add(batch.baseOffset());
            else if (ControlRecordType.parse(batch.iterator().next().key())
                    == ControlRecordType.ABORT) aborting.remove(batch.producerId());
        }
        return offsets.toArray();
    }

    private String show(String field, @Nullable Object value) {
        return switch (value) {
            case null -> "null";
            case Struct struct -> show(struct);
            case Object[] list ->
                    Arrays.stream(list)
                            .map(each -> show(field, each))
                            .sorted()
                            .collect(joining(" ", "[", "]"));
            case MemoryRecords records -> show(records);
            case ByteBuffer bytes -> show(Utils.toArray(bytes));
            case Uuid id -> id.equals(Uuid.ZERO_UUID) ? "none" : "some";
            case Short code when field.endsWith("error_code") -> Errors.forCode(code).name();
            case Long id when field.equals("producer_id") && id >= 0 -> numbered(id);
            case String id
                    when (field.equals("member_id") || field.equals("leader")) && !id.isEmpty() ->
                    numbered(id);
            case Long time when field.equals("timestamp") || field.equals("log_append_time_ms") ->
                    time(time);
            default -> value.toString();
        };
    }

    private String numbered(Object id) {
        return ids.containsKey(id) ? "#" + ids.get(id) : "#?";
    }

    private static String time(long millis) {
        return millis > Batches.LATEST_MILLIS && millis < Batches.FUTURE_MILLIS
                ? "now"
                : Long.toString(millis);
    }

    private String show(MemoryRecords records) {
        var text = new StringJoiner(" ", "[", "]");
        for (RecordBatch batch : records.batches()) {
            batch.ensureValid();
            text.add(
                    "(%d-%d %s %s %s producer=%s/%d/%d%s"
                            .formatted(
                                    batch.baseOffset(),
                                    batch.lastOffset(),
                                    batch.compressionType(),
                                    batch.timestampType(),
                                    time(batch.maxTimestamp()),
                                    show("producer_id", batch.producerId()),
                                    batch.producerEpoch(),
                                    batch.baseSequence(),
                                    batch.isTransactional() ? " transactional" : ""));
            for (Record record : batch)
                text.add(
                        batch.isControlBatch()
                                ? ControlRecordType.parse(record.key()).name()
                                : show(record));
            text.add(")");
        }
        return text.toString();
    }

    private static String show(Record record) {
        return "%d@%s:%s=%s%s"
                .formatted(
                        record.offset(),
                        time(record.timestamp()),
                        show(Utils.toNullableArray(record.key())),
                        show(Utils.toNullableArray(record.value())),
                        Arrays.stream(record.headers())
                                .map(header -> "+" + header.key() + "=" + show(header.value()))
                                .collect(joining()));
    }

    private static String show(byte @Nullable [] bytes) {
        if (bytes == null) return "null";
        String text = new String(bytes, UTF_8);
        return bytes.length <= LONGEST_SHOWN_BYTES && text.matches("\\w*")
                ? text
                : "%d/%x".formatted(bytes.length, Arrays.hashCode(bytes));
    }
}
