package io.capstan.node.handshake;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// Encodes handshake messages.
enum HandshakeCodec implements Codec<HandshakeMessage> {
    INSTANCE;

    /// The longest address, in characters: a host name and a port. A longer one is malformed.
    private static final int MAX_ADDRESS_LENGTH = 300;

    /// A stage is encoded as its index here.
    private static final List<StartStage> STAGES =
            List.of(StartStage.ASKING, StartStage.CLAIMING, StartStage.SERVING);

    @Override
    public void write(HandshakeMessage message, WireWriter out) {
        writeIntroduction(message.sender(), out);
        switch (message) {
            case HandshakeMessage.Question question -> out.u8(1).i64(question.askedNanos());
            case HandshakeMessage.Answer answer -> {
                out.u8(2).i64(answer.askerProcessId()).i64(answer.askedNanos());
                writeVerdict(answer.verdict(), out);
                KnownProcess.writeAll(answer.peers(), out);
            }
        }
    }

    @Override
    public HandshakeMessage read(WireReader in) {
        ProcessIntroduction sender = readIntroduction(in);
        int kind = in.u8();
        return switch (kind) {
            case 1 -> new HandshakeMessage.Question(sender, in.i64());
            case 2 ->
                    new HandshakeMessage.Answer(
                            sender, in.i64(), in.i64(), readVerdict(in), KnownProcess.readAll(in));
            default -> throw new MalformedDataException("unknown handshake message: " + kind);
        };
    }

    private static void writeIntroduction(ProcessIntroduction process, WireWriter out) {
        out.i64(process.node().value()).text(process.address()).u8(STAGES.indexOf(process.stage()));
        process.history().write(out);
    }

    private static ProcessIntroduction readIntroduction(WireReader in) {
        NodeId node = new NodeId(in.i64());
        if (node.isNone() || node.isClient())
            throw new MalformedDataException("a handshake of " + node + ", which is no node");
        String address = in.text();
        if (address.length() > MAX_ADDRESS_LENGTH)
            throw new MalformedDataException("an address of " + address.length() + " characters");
        int stage = in.u8();
        if (stage >= STAGES.size()) throw new MalformedDataException("unknown stage: " + stage);
        return new ProcessIntroduction(node, address, STAGES.get(stage), StartHistory.read(in));
    }

    private static void writeVerdict(HandshakeVerdict verdict, WireWriter out) {
        switch (verdict) {
            case HandshakeVerdict.Accepted _ -> out.u8(1);
            case HandshakeVerdict.NoObjection _ -> out.u8(2);
            case HandshakeVerdict.Undecided _ -> out.u8(3);
            case HandshakeVerdict.Duplicate(ProcessIntroduction other) ->
                    writeIntroduction(other, out.u8(4));
            case HandshakeVerdict.Outdated(KnownProcess former) -> former.write(out.u8(5));
            case HandshakeVerdict.Removed(NodeEntry node) ->
                    out.u8(6).bytes(NodeEntryCodec.INSTANCE.encode(node));
        }
    }

    private static HandshakeVerdict readVerdict(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case 1 -> new HandshakeVerdict.Accepted();
            case 2 -> new HandshakeVerdict.NoObjection();
            case 3 -> new HandshakeVerdict.Undecided();
            case 4 -> new HandshakeVerdict.Duplicate(readIntroduction(in));
            case 5 -> new HandshakeVerdict.Outdated(KnownProcess.read(in));
            case 6 -> new HandshakeVerdict.Removed(NodeEntryCodec.INSTANCE.decode(in.bytes()));
            default -> throw new MalformedDataException("unknown handshake verdict: " + kind);
        };
    }
}
