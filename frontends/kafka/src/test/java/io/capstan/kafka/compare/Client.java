package io.capstan.kafka.compare;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.types.Struct;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/// One connection, with at most one call that awaits its answer. It connects again when the server
/// has closed it.
final class Client {
    record Call(ApiMessage request, short version) {
        Call(ApiMessage request, int version) {
            this(request, (short) version);
        }

        ApiKeys api() {
            return ApiKeys.forId(request.apiKey());
        }
    }

    /// The same answer twice: `fields` has exactly those of the call's version.
    record Answer(ApiMessage message, Struct fields) {}

    private final Server server;
    private final String name;
    private final int node;
    private Server.Connection connection;
    private int correlationId;

    /// `turn` chooses the node.
    Client(Server server, String name, int turn) {
        this.server = server;
        this.name = name;
        node = turn % server.nodes();
        connection = server.connect(node);
    }

    void send(Call call) {
        var header =
                new RequestHeaderData()
                        .setRequestApiKey(call.api().id)
                        .setRequestApiVersion(call.version)
                        .setClientId(name)
                        .setCorrelationId(++correlationId);
        ByteBuffer body =
                RequestUtils.serialize(
                        header,
                        call.api().requestHeaderVersion(call.version),
                        call.request,
                        call.version);
        connection.send(
                ByteBuffer.allocate(Integer.BYTES + body.remaining())
                        .putInt(body.remaining())
                        .put(body)
                        .array());
    }

    boolean hasAnswer() {
        return connection.hasAnswer();
    }

    /// Empty if the server has closed the connection instead.
    Optional<Answer> receive(Call call) {
        try {
            return read(call);
        } catch (RuntimeException e) {
            throw new AssertionError("no sound answer came for " + call, e);
        }
    }

    private Optional<Answer> read(Call call) {
        byte[] size = connection.receive(Integer.BYTES);
        if (size.length < Integer.BYTES) {
            connection.close();
            connection = server.connect(node);
            return Optional.empty();
        }
        ByteBuffer frame = ByteBuffer.wrap(connection.receive(ByteBuffer.wrap(size).getInt()));
        if (ResponseHeader.parse(frame, call.api().responseHeaderVersion(call.version))
                        .correlationId()
                != correlationId)
            throw new AssertionError("another call's answer came for " + call);
        ApiMessage message = call.api().messageType.newResponse();
        message.read(new ByteBufferAccessor(frame.duplicate()), call.version);
        Struct fields = call.api().messageType.responseSchemas()[call.version].read(frame);
        if (frame.hasRemaining()) throw new AssertionError("bytes follow the answer to " + call);
        return Optional.of(new Answer(message, fields));
    }

    void close() {
        connection.close();
    }
}
