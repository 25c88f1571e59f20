package io.capstan.kafka.sink;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.kafka.log.Batch;
import io.capstan.kafka.store.TopicConfig;
import io.capstan.kafka.store.TopicDefinition;
import io.capstan.serving.TopicWriter;
import io.capstan.serving.TopicWriter.Message;
import java.util.ArrayList;
import java.util.List;

/// Packs a sink's messages for one partition into uncompressed batches of Kafka's format.
final class MessageBatches {
    /// A batch has no more, unless one record has.
    private static final int MAX_BYTES = 256 << 10;

    private MessageBatches() {}

    /// Throws if the topic takes no record as large as one of them.
    static List<Batch> of(List<Message> messages, TopicDefinition topic, long nowMillis) {
        long limit = Math.min(topic.number(TopicConfig.MAX_MESSAGE_BYTES), Batch.MAX_BYTES);
        boolean hasAppendTime =
                topic.text(TopicConfig.MESSAGE_TIMESTAMP_TYPE).equals("LogAppendTime");
        List<Batch> batches = new ArrayList<>();
        for (int next = 0; next < messages.size(); ) {
            var records = new WireWriter();
            int count = 0;
            for (long bytes = Batch.HEADER_BYTES; next < messages.size(); count++, next++) {
                Bytes record = recordOf(messages.get(next), count);
                bytes += record.length();
                if (count > 0 && bytes > Math.min(limit, MAX_BYTES)) break;
                if (bytes > limit) throw tooLarge(bytes, topic);
                records.raw(record);
            }
            batches.add(
                    Batch.of(nowMillis, count, records.take())
                            .withMaxTimestamp(nowMillis, hasAppendTime));
        }
        return batches;
    }

    private static TopicWriter.Blocked tooLarge(long bytes, TopicDefinition topic) {
        String remedy =
                bytes > Batch.MAX_BYTES
                        ? "shrink the row and resync its table"
                        : "raise its max.message.bytes";
        return new TopicWriter.Blocked(
                "a change of "
                        + bytes
                        + " bytes is too large for topic "
                        + topic.name()
                        + "; "
                        + remedy);
    }

    /// Kafka's varints are zigzag: twice the number, and 1 for the length -1 of a missing value.
    private static Bytes recordOf(Message message, int offsetDelta) {
        // No attributes, and the batch's timestamp.
        var body =
                new WireWriter()
                        .u8(0)
                        .varint(0)
                        .varint(2L * offsetDelta)
                        .varint(2L * message.key().length())
                        .raw(message.key());
        message.value()
                .ifPresentOrElse(
                        value -> body.varint(2L * value.length()).raw(value), () -> body.varint(1));
        Bytes withoutHeaders = body.varint(0).take();
        return new WireWriter().varint(2L * withoutHeaders.length()).raw(withoutHeaders).take();
    }
}
