package io.capstan.postgres;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.serving.session.ClientConnection;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.stream.Stream;

/// Collects outgoing messages, so that the answers to a pipeline leave in one write.
///
/// A message that is begun but not ended, because one of its values failed to encode, is dropped.
@SuppressWarnings("ByteBufferBackingArray") // The buffer is allocated here and never sliced.
final class MessageBuffer {
    /// Once this much has been collected it is sent. In the pool, that waits for a slow client.
    static final int FLUSH_BYTES = 32 << 10;

    private static final int INITIAL_BYTES = 1 << 10;

    /// A larger buffer leaves with its messages, so that an idle session holds little.
    private static final int MAX_KEPT_BYTES = 2 << 10;

    private final ClientConnection connection;
    private ByteBuffer buffer = ByteBuffer.allocate(INITIAL_BYTES);
    private int completeBytes;
    private ClientEncoding encoding = ClientEncoding.UTF8;

    MessageBuffer(ClientConnection connection) {
        this.connection = connection;
    }

    void use(ClientEncoding other) {
        encoding = other;
    }

    MessageBuffer begin(char type) {
        buffer.position(completeBytes);
        withRoom(1 + Integer.BYTES).put((byte) type).putInt(0);
        return this;
    }

    MessageBuffer u8(int value) {
        withRoom(1).put((byte) value);
        return this;
    }

    MessageBuffer i16(int value) {
        withRoom(Short.BYTES).putShort((short) value);
        return this;
    }

    MessageBuffer i32(int value) {
        withRoom(Integer.BYTES).putInt(value);
        return this;
    }

    MessageBuffer bytes(Bytes value) {
        value.copyTo(withRoom(value.length()));
        return this;
    }

    /// Writes a string and the zero byte that ends it.
    MessageBuffer text(String value) {
        byte[] encoded = value.replace('\0', '?').getBytes(encoding.charset());
        withRoom(encoded.length + 1).put(encoded).put((byte) 0);
        return this;
    }

    void end() {
        int lengthAt = completeBytes + 1;
        completeBytes = buffer.position();
        buffer.putInt(lengthAt, completeBytes - lengthAt);
        if (completeBytes >= FLUSH_BYTES) flush();
    }

    /// Sends a message whose body has these parts, without collecting it. Only in the pool.
    void send(char type, int bodyBytes, Stream<Bytes> parts) {
        flush();
        connection.writePart(
                new WireWriter(1 + Integer.BYTES).u8(type).i32(Integer.BYTES + bodyBytes).take());
        parts.forEach(connection::writePart);
        connection.write(Bytes.EMPTY);
    }

    void flush() {
        if (completeBytes == 0) return;
        boolean isKept = buffer.capacity() <= MAX_KEPT_BYTES;
        byte[] array = isKept ? Arrays.copyOf(buffer.array(), completeBytes) : buffer.array();
        Bytes messages = Bytes.wrap(array, 0, completeBytes);
        completeBytes = 0;
        if (!isKept) buffer = ByteBuffer.allocate(INITIAL_BYTES);
        connection.write(messages);
    }

    private ByteBuffer withRoom(int bytes) {
        if (buffer.remaining() < bytes) {
            int needed = Math.addExact(buffer.position(), bytes);
            buffer =
                    ByteBuffer.allocate(Math.max(needed, 2 * buffer.capacity())).put(buffer.flip());
        }
        return buffer;
    }
}
