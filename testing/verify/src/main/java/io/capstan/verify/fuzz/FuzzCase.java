package io.capstan.verify.fuzz;

import java.util.Locale;

/// One kind of malformed or excessive input for a port.
public enum FuzzCase {
    /// Random bytes.
    NOISE(TargetPort.NATIVE),
    /// The beginning of a frame, and then nothing more.
    TRUNCATED(TargetPort.NATIVE),
    /// The beginning of a frame, after which the client closes its side of the connection.
    HALF_CLOSED(TargetPort.NATIVE),
    /// A frame length that is huge, negative or zero.
    LENGTH(TargetPort.NATIVE),
    /// An unknown protocol version.
    VERSION(TargetPort.NATIVE),
    /// Frames with some corrupted bytes.
    CORRUPT(TargetPort.NATIVE),
    /// Complete frames of known and unknown kinds, with random content.
    GARBLED(TargetPort.NATIVE),
    /// A valid request, followed by random bytes.
    THEN_NOISE(TargetPort.NATIVE),
    /// Keys, values and requests over the limit; each refusal must name the limit.
    TOO_LARGE(TargetPort.NATIVE),
    /// Many requests whose responses the client never reads.
    NO_READS(TargetPort.NATIVE),
    /// A thousand idle connections.
    MANY_IDLE(TargetPort.NATIVE),
    /// Random bytes on the HTTP port.
    HTTP_NOISE(TargetPort.ADMIN),
    /// A request line, headers or a body over the limit.
    HTTP_TOO_LARGE(TargetPort.ADMIN),
    /// Unknown pages, methods and traces.
    HTTP_WRONG(TargetPort.ADMIN),
    /// Headers sent one byte at a time.
    HTTP_SLOW(TargetPort.ADMIN),
    /// Many requests for the largest page, whose responses the client never reads.
    HTTP_NO_READS(TargetPort.ADMIN),
    /// More connections than the port accepts.
    HTTP_MANY_IDLE(TargetPort.ADMIN);

    /// The two ports of a node.
    enum TargetPort {
        NATIVE,
        ADMIN
    }

    private final TargetPort port;

    FuzzCase(TargetPort port) {
        this.port = port;
    }

    TargetPort port() {
        return port;
    }

    boolean takesSeconds() {
        return switch (this) {
            case NO_READS, MANY_IDLE, HTTP_SLOW, HTTP_NO_READS, HTTP_MANY_IDLE -> true;
            case NOISE,
                    TRUNCATED,
                    HALF_CLOSED,
                    LENGTH,
                    VERSION,
                    CORRUPT,
                    GARBLED,
                    THEN_NOISE,
                    TOO_LARGE,
                    HTTP_NOISE,
                    HTTP_TOO_LARGE,
                    HTTP_WRONG ->
                    false;
        };
    }

    /// The name in the output.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
