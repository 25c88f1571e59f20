package io.capstan.kafka.wire;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/// A decoded frame.
///
/// @param isTooNew whether it asks for `ApiVersions` in an unknown version. It is answered in
///   version 0.
public record Request(
        Api api,
        short version,
        int correlationId,
        String clientId,
        ApiMessage body,
        boolean isTooNew) {
    /// A longer frame closes its connection.
    public static final int MAX_BYTES = 16 << 20;

    /// Only records may fill a longer one.
    private static final int MAX_BYTES_WITHOUT_RECORDS = 3 << 20;

    /// A decoded element takes many times its bytes. So a request has at most so many numbers and
    /// lengths.
    private static final int MAX_FIELDS = 200_000;

    /// The same for a call whose answer has all configs of each topic.
    private static final int MAX_FIELDS_WITH_CONFIGS = 20_000;

    /// The library needs quadratic time for a list whose elements have the same name.
    private static final int MAX_LIST_LENGTH = 10_000;

    /// Throws [MalformedDataException], whose message has nothing that a client has chosen.
    public static Request decode(Bytes frame) {
        if (frame.length() < Long.BYTES)
            throw new MalformedDataException("a request has no header");
        short version = (short) frame.intAt(0);
        Api api =
                Api.withKey((short) (frame.intAt(0) >> Short.SIZE))
                        .orElseThrow(() ->
                                new MalformedDataException(
                                        "a client has sent a call that is not advertised"));
        if (api == Api.API_VERSIONS && version > api.newest)
            return new Request(
                    api, (short) 0, frame.intAt(Integer.BYTES), "", api.request.get(), true);
        if (version < api.oldest || version > api.newest)
            throw new MalformedDataException(
                    "a client has sent " + api.word() + " in a version that is not served");
        if (api != Api.PRODUCE && frame.length() > MAX_BYTES_WITHOUT_RECORDS)
            throw new MalformedDataException(
                    api.word() + " has more than " + MAX_BYTES_WITHOUT_RECORDS + " bytes");
        try {
            var in =
                    new CountingInput(
                            frame.asBuffer().slice(),
                            api == Api.CREATE_TOPICS || api == Api.DESCRIBE_CONFIGS
                                    ? MAX_FIELDS_WITH_CONFIGS
                                    : MAX_FIELDS);
            var header = new RequestHeaderData(in, (short) (version >= api.firstFlexible ? 2 : 1));
            ApiMessage body = api.request.get();
            body.read(in, version);
            return new Request(
                    api,
                    version,
                    header.correlationId(),
                    Objects.requireNonNullElse(header.clientId(), ""),
                    body,
                    false);
        } catch (RuntimeException _) {
            throw new MalformedDataException(
                    api.word() + " is malformed, or names too many topics or partitions");
        }
    }

    /// The frame with its answer.
    public Bytes encode(ApiMessage answer) {
        boolean hasTaggedHeader = version >= api.firstFlexible && api != Api.API_VERSIONS;
        var sizes = new ObjectSerializationCache();
        int length = Integer.BYTES + (hasTaggedHeader ? 1 : 0) + answer.size(sizes, version);
        ByteBuffer out =
                ByteBuffer.allocate(Integer.BYTES + length).putInt(length).putInt(correlationId);
        if (hasTaggedHeader) out.put((byte) 0);
        answer.write(new ByteBufferAccessor(out), sizes, version);
        return Bytes.wrap(out.array());
    }

    private static final class CountingInput extends ByteBufferAccessor {
        private int leftFields;

        CountingInput(ByteBuffer buffer, int maxFields) {
            super(buffer);
            leftFields = maxFields;
        }

        private void count() {
            if (--leftFields < 0) throw new MalformedDataException("too many fields");
        }

        /// The generated readers compare the length of a list with it, before they allocate the
        /// list.
        @Override
        public int remaining() {
            return Math.min(super.remaining(), MAX_LIST_LENGTH);
        }

        @Override
        public short readShort() {
            count();
            return super.readShort();
        }

        @Override
        public int readInt() {
            count();
            return super.readInt();
        }

        @Override
        public int readUnsignedVarint() {
            count();
            return super.readUnsignedVarint();
        }
    }
}
