package io.capstan.dynamo.api;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.ValueCodec;
import java.time.Duration;
import java.util.Base64;

/// A position in a shard of a stream, which the client carries.
///
/// @param from the least number of the next record
/// @param neededMillis no unread record is older, so none has been lost while this is within the
///   retention
record ShardIterator(String streamArn, int slot, long from, long neededMillis, long issuedMillis) {
    /// How long an iterator can be used.
    static final Duration LIFE = Duration.ofMinutes(15);

    private static final int VERSION = 1;

    String text() {
        Bytes position =
                new WireWriter()
                        .u8(VERSION)
                        .varint(slot)
                        .varint(from)
                        .varint(neededMillis)
                        .varint(issuedMillis)
                        .take();
        return streamArn + "|" + Base64.getEncoder().encodeToString(position.toArray());
    }

    static ShardIterator parse(String text) {
        int bar = text.indexOf('|');
        if (bar < 0) throw invalid();
        try {
            WireReader in =
                    ValueCodec.versioned(
                            Bytes.wrap(Base64.getDecoder().decode(text.substring(bar + 1))),
                            VERSION);
            ShardIterator iterator =
                    new ShardIterator(
                            text.substring(0, bar),
                            in.varintAsInt(),
                            in.varint(),
                            in.varint(),
                            in.varint());
            in.requireEnd();
            return iterator;
        } catch (IllegalArgumentException | MalformedDataException e) {
            throw invalid();
        }
    }

    static ApiException invalid() {
        return ApiException.validation("Invalid ShardIterator");
    }
}
