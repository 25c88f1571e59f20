package io.capstan.server.gateway;

import io.capstan.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/// Writes and reads single frames of HTTP/2, valid or not.
final class Http2Client implements AutoCloseable {
    static final int DATA = 0,
            HEADERS = 1,
            RESET = 3,
            SETTINGS = 4,
            PING = 6,
            GO_AWAY = 7,
            WINDOW_UPDATE = 8;
    static final int END_STREAM = 1, END_HEADERS = 4;

    record Received(int type, int flags, int stream, Bytes payload) {}

    private final Socket socket;
    private final DataInputStream in;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();

    Http2Client(Socket socket) throws IOException {
        this.socket = socket;
        in = new DataInputStream(socket.getInputStream());
        unsent.writeBytes(Bytes.utf8("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n").toArray());
        send(SETTINGS, 0, 0, new byte[0]);
    }

    void send(int type, int flags, int stream, byte[] payload) {
        unsent.writeBytes(
                ByteBuffer.allocate(9)
                        .putInt(payload.length << 8 | type)
                        .put((byte) flags)
                        .putInt(stream)
                        .array());
        unsent.writeBytes(payload);
    }

    void sendInt(int type, int stream, int value) {
        send(type, 0, stream, ByteBuffer.allocate(4).putInt(value).array());
    }

    /// The first two bytes are POST and http from HPACK's table, and the third is `:path`.
    void post(int stream, String path) {
        send(
                HEADERS,
                END_HEADERS,
                stream,
                Bytes.wrap(new byte[] {(byte) 0x83, (byte) 0x86, 4, (byte) path.length()})
                        .concat(Bytes.utf8(path))
                        .toArray());
    }

    void flush() throws IOException {
        unsent.writeTo(socket.getOutputStream());
        unsent.reset();
    }

    /// Skips frames of other types.
    Received next(int type) throws IOException {
        flush();
        while (true) {
            int head = in.readInt();
            var frame =
                    new Received(
                            head & 0xff,
                            in.readUnsignedByte(),
                            in.readInt(),
                            Bytes.wrap(in.readNBytes(head >>> 8)));
            if (frame.type() == type) return frame;
        }
    }

    /// Opens the windows only by what it has read.
    Bytes body(int stream) throws IOException {
        var body = new ByteArrayOutputStream();
        for (Received frame = next(DATA); ; frame = next(DATA)) {
            body.writeBytes(frame.payload().toArray());
            if ((frame.flags() & END_STREAM) != 0) return Bytes.wrap(body.toByteArray());
            sendInt(WINDOW_UPDATE, 0, frame.payload().length());
            sendInt(WINDOW_UPDATE, stream, frame.payload().length());
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
