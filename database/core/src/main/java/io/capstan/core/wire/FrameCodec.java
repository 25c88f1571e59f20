package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import java.util.List;
import java.util.zip.CRC32C;

/// Encodes frames.
///
/// | at | bytes | what |
/// | --- | --- | --- |
/// | 0 | 1 | format version |
/// | 1 | 1 | priority class: 1 liveness, 2 data, 3 bulk |
/// | 2 | 4 | length of the whole frame |
/// | 6 | 4 | CRC32C of all other bytes |
/// | 10 | 8 each | cluster, sender, its incarnation, hybrid time, Lamport time |
/// | 50 | | count of envelopes, then the envelopes |
///
/// The first ten bytes keep their positions in all later versions, so that every version can split
/// a stream into frames and name a version that it does not support.
///
/// Decoded values share the array of the frame. Copy small parts that are kept for long.
public final class FrameCodec {
    public static final int VERSION = 1;

    /// The largest frame, in bytes. Senders split larger ones into several frames; receivers refuse
    /// them.
    public static final int MAX_FRAME_BYTES = 8 << 20;

    /// The most messages in a frame. Senders split larger ones; receivers refuse them.
    public static final int MAX_ENVELOPES = 65_536;

    /// The offset of the four-byte length.
    public static final int LENGTH_AT = 2;

    /// The maximum size of a frame without messages, in bytes.
    public static final int HEADER_BYTES = 53;

    /// The maximum size of an envelope without its body, in bytes.
    public static final int ENVELOPE_BYTES = EnvelopeCodec.MAX_OVERHEAD;

    private static final int PRIORITY_AT = 1;
    private static final int CHECKSUM_AT = 6;
    private static final int CHECKED_FROM = 10;
    private static final int SENDER_AT = 18;

    private FrameCodec() {}

    public static Bytes encode(Frame frame) {
        Invariant.check(
                frame.envelopes().size() <= MAX_ENVELOPES,
                "%s envelopes in a frame, the most are %s",
                frame.envelopes().size(),
                MAX_ENVELOPES);
        WireWriter out = new WireWriter(capacity(frame.envelopes()));
        Frame.Header header = frame.header();
        out.u8(VERSION).u8(number(header.priority())).i32(0).i32(0);
        out.i64(header.cluster().value()).i64(header.from().value()).i64(header.incarnation());
        HybridTimeCodec.INSTANCE.write(header.hybrid(), out);
        out.i64(header.lamport());
        ListCodec.write(frame.envelopes(), EnvelopeCodec.INSTANCE, out);
        Invariant.check(
                out.size() <= MAX_FRAME_BYTES,
                "a frame of %s bytes, the most are %s",
                out.size(),
                MAX_FRAME_BYTES);
        out.patchI32(LENGTH_AT, out.size());
        out.patchI32(CHECKSUM_AT, checksum(out.view(0)));
        return out.take();
    }

    /// The sender that the frame names, without decoding the rest. For the network, which must know
    /// whose connection it has. Throws [MalformedDataException] for another version or too few
    /// bytes.
    public static NodeId sender(Bytes frame) {
        if (frame.length() < SENDER_AT + Long.BYTES)
            throw new MalformedDataException(
                    "a frame of " + frame.length() + " bytes is shorter than its header");
        int version = frame.at(0) & 0xff;
        if (version != VERSION)
            throw new MalformedDataException(
                    "a frame of version " + version + "; this node speaks version " + VERSION);
        return new NodeId(frame.longAt(SENDER_AT));
    }

    /// Throws [MalformedDataException] for anything that this version of [#encode] cannot produce.
    public static Frame decode(Bytes bytes) {
        WireReader in = new WireReader(bytes);
        int version = in.u8();
        if (version != VERSION)
            throw new MalformedDataException(
                    "a frame of version " + version + "; this node speaks version " + VERSION);
        Network.Priority priority = priority(in.u8());
        int length = in.i32();
        if (length != bytes.length() || length > MAX_FRAME_BYTES)
            throw new MalformedDataException(
                    "a frame claims " + length + " bytes but has " + bytes.length());
        if (in.i32() != checksum(bytes))
            throw new MalformedDataException("a frame's checksum does not match");
        Frame.Header header = header(priority, in);
        List<Envelope> envelopes = ListCodec.read(in, EnvelopeCodec.INSTANCE);
        if (envelopes.size() > MAX_ENVELOPES)
            throw new MalformedDataException("a frame has " + envelopes.size() + " envelopes");
        in.requireEnd();
        return new Frame(header, envelopes);
    }

    /// The class that the frame names, without decoding the rest.
    public static Network.Priority priority(Bytes frame) {
        return priority(frame.at(PRIORITY_AT));
    }

    /// Whether the bytes claim to be a liveness frame. This is not verified; it helps to choose
    /// which frames to drop when a queue is full.
    public static boolean isLiveness(Bytes frame) {
        return frame.length() > PRIORITY_AT
                && frame.at(PRIORITY_AT) == number(Network.Priority.LIVENESS);
    }

    private static Frame.Header header(Network.Priority priority, WireReader in) {
        return new Frame.Header(
                priority,
                new ClusterId(in.i64()),
                new NodeId(in.i64()),
                in.i64(),
                HybridTimeCodec.INSTANCE.read(in),
                in.i64());
    }

    private static int capacity(List<Envelope> envelopes) {
        long most = HEADER_BYTES;
        for (Envelope envelope : envelopes) most += ENVELOPE_BYTES + envelope.body().length();
        return (int) Math.min(most, MAX_FRAME_BYTES);
    }

    private static int checksum(Bytes frame) {
        CRC32C crc = new CRC32C();
        frame.slice(0, CHECKSUM_AT).addTo(crc);
        frame.slice(Math.min(CHECKED_FROM, frame.length()), frame.length()).addTo(crc);
        return (int) crc.getValue();
    }

    private static int number(Network.Priority priority) {
        return switch (priority) {
            case LIVENESS -> 1;
            case DATA -> 2;
            case BULK -> 3;
        };
    }

    private static Network.Priority priority(int number) {
        return switch (number) {
            case 1 -> Network.Priority.LIVENESS;
            case 2 -> Network.Priority.DATA;
            case 3 -> Network.Priority.BULK;
            default -> throw new MalformedDataException("unknown priority: " + number);
        };
    }
}
