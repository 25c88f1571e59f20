package io.capstan.gatewaysim.kafka.wire;

import io.capstan.core.Bytes;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;

/// A request in one version, and how to read its response. [LogCalls], [GroupCalls] and [Session]
/// make them.
public record Call<T>(ApiMessage request, short version, Function<ApiMessage, Reply<T>> reader) {
    static <R extends ApiMessage, T> Call<T> of(
            ApiMessage request, int version, Class<R> response, Function<R, Reply<T>> reader) {
        return new Call<>(request, (short) version, reader.compose(response::cast));
    }

    /// With its length in front.
    public Bytes frame(int correlationId) {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(request.apiKey())
                        .setRequestApiVersion(version)
                        .setCorrelationId(correlationId)
                        .setClientId("capstan");
        ByteBuffer head =
                MessageUtil.toByteBufferAccessor(header, type().requestHeaderVersion(version))
                        .buffer();
        ByteBuffer body = MessageUtil.toByteBufferAccessor(request, version).buffer();
        int length = head.remaining() + body.remaining();
        return Bytes.wrap(
                ByteBuffer.allocate(Integer.BYTES + length)
                        .putInt(length)
                        .put(head)
                        .put(body)
                        .array());
    }

    /// Reads a frame without its length.
    public Reply<T> reply(int correlationId, Bytes frame) {
        var in = new ByteBufferAccessor(ByteBuffer.wrap(frame.toArray()));
        int answered =
                new ResponseHeaderData(in, type().responseHeaderVersion(version)).correlationId();
        if (answered != correlationId)
            throw new IllegalStateException(
                    "answer " + answered + " has overtaken " + correlationId);
        ApiMessage response = type().newResponse();
        response.read(in, version);
        return reader.apply(response);
    }

    public boolean onlyReads() {
        return List.of(
                        ApiMessageType.FETCH,
                        ApiMessageType.LIST_OFFSETS,
                        ApiMessageType.OFFSET_FETCH,
                        ApiMessageType.DESCRIBE_GROUPS)
                .contains(type());
    }

    private ApiMessageType type() {
        return ApiMessageType.fromApiKey(request.apiKey());
    }

    @Override
    public String toString() {
        return type().name;
    }
}
