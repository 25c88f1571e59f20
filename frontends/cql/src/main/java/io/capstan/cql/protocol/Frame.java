package io.capstan.cql.protocol;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// A request with its body, which is still compressed if its flags say so.
public record Frame(int version, int flags, int stream, int opcode, Bytes body) {
    public static final int VERSION = 4;
    public static final int HEADER_BYTES = 9;

    /// A longer body is skipped, and its request refused.
    public static final int MAX_BODY_BYTES = 16 << 20;

    public static final int ERROR = 0x00;
    public static final int STARTUP = 0x01;
    public static final int READY = 0x02;
    public static final int AUTHENTICATE = 0x03;
    public static final int OPTIONS = 0x05;
    public static final int SUPPORTED = 0x06;
    public static final int QUERY = 0x07;
    public static final int RESULT = 0x08;
    public static final int PREPARE = 0x09;
    public static final int EXECUTE = 0x0A;
    public static final int REGISTER = 0x0B;
    public static final int EVENT = 0x0C;
    public static final int BATCH = 0x0D;
    public static final int AUTH_RESPONSE = 0x0F;
    public static final int AUTH_SUCCESS = 0x10;

    private static final int COMPRESSED = 0x01;
    private static final int CUSTOM_PAYLOAD = 0x04;

    /// Reads the message, without its compression and its custom payload.
    public BodyReader open(@Nullable Compression compression) {
        Bytes plain = body;
        if ((flags & COMPRESSED) != 0 && !body.isEmpty()) {
            if (compression == null)
                throw CqlException.protocol(
                        "Received compressed message, but no compression was negotiated");
            plain = compression.decompress(body);
        }
        var in = new BodyReader(plain, ErrorKind.PROTOCOL, "message");
        for (int left = (flags & CUSTOM_PAYLOAD) == 0 ? 0 : in.int16(); left > 0; left--) {
            in.shortBytes();
            in.value();
        }
        return in;
    }
}
