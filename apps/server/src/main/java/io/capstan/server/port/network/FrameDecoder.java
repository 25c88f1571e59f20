package io.capstan.server.port.network;

import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.wire.ConnectionFrames;
import io.capstan.core.wire.FrameCodec;
import io.capstan.core.wire.MalformedDataException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import java.util.Optional;

/// Splits a byte stream into frames, each of which begins with its own length, and creates the
/// frames by which a node refuses a connection.
final class FrameDecoder {
    private static final int LENGTH_BYTES = 4;

    private FrameDecoder() {}

    /// Splits the stream into frames; one longer than [FrameCodec#MAX_FRAME_BYTES] is an error.
    static LengthFieldBasedFrameDecoder frameSplitter() {
        return new LengthFieldBasedFrameDecoder(
                FrameCodec.MAX_FRAME_BYTES,
                FrameCodec.LENGTH_AT,
                LENGTH_BYTES,
                -(FrameCodec.LENGTH_AT + LENGTH_BYTES),
                0,
                true);
    }

    /// A frame of a protocol version that this node does not support.
    static final class UnsupportedVersion extends DecoderException {
        private static final long serialVersionUID = 1L;

        private UnsupportedVersion(int version) {
            super(
                    "received a frame of version "
                            + version
                            + "; this node supports version "
                            + FrameCodec.VERSION);
        }
    }

    /// A frame above the maximum length.
    static final class FrameTooLarge extends DecoderException {
        private static final long serialVersionUID = 1L;

        private FrameTooLarge(long length) {
            super(
                    "a frame declares "
                            + length
                            + " bytes; the limit is "
                            + FrameCodec.MAX_FRAME_BYTES);
        }
    }

    /// The length in bytes of the frame that begins here; 0 if the header is still incomplete.
    /// Throws as soon as the header is seen to be invalid.
    static int frameLength(ByteBuf in) {
        int at = in.readerIndex();
        if (in.readableBytes() >= 1 && in.getUnsignedByte(at) != FrameCodec.VERSION)
            throw new UnsupportedVersion(in.getUnsignedByte(at));
        if (in.readableBytes() < FrameCodec.LENGTH_AT + LENGTH_BYTES) return 0;
        long length = in.getUnsignedInt(at + FrameCodec.LENGTH_AT);
        if (length > FrameCodec.MAX_FRAME_BYTES) throw new FrameTooLarge(length);
        if (length < FrameCodec.LENGTH_AT + LENGTH_BYTES)
            throw new MalformedDataException(
                    "a frame declares " + length + " bytes, less than its header");
        return (int) length;
    }

    /// The frame that tells the other side why its connection is closed, or its frame refused.
    static Bytes refusalNotice(ErrorCode code, String words) {
        return ConnectionFrames.refusal(code, words);
    }

    /// The refusal in such a frame; empty if it is another frame.
    static Optional<Refusal> refusalNotice(Bytes frame) {
        return ConnectionFrames.refusalIn(frame);
    }

    static ByteBuf toBuffer(Bytes frame) {
        return Unpooled.wrappedBuffer(frame.asBuffer());
    }

    /// Copies the bytes; the caller keeps the buffer.
    static Bytes copyOf(ByteBuf frame) {
        byte[] bytes = new byte[frame.readableBytes()];
        frame.getBytes(frame.readerIndex(), bytes);
        return Bytes.wrap(bytes);
    }
}
