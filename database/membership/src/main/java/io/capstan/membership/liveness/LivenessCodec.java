package io.capstan.membership.liveness;

import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.actor.Liveness;
import io.capstan.membership.swim.MemberUpdate;
import io.capstan.membership.swim.SwimMessage;
import java.util.ArrayList;
import java.util.List;

/// Encodes the messages of the liveness layer, the body of an
/// [io.capstan.core.wire.Envelope#LIVENESS].
public enum LivenessCodec implements Codec<LivenessMessage> {
    INSTANCE;

    private static final int HEARTBEAT = 1;
    private static final int PING = 2;
    private static final int PING_REQUEST = 3;
    private static final int ACK = 4;
    private static final int NACK = 5;

    /// An upper bound that no real incarnation reaches, so that adding one never overflows.
    private static final long MOST_INCARNATION = Long.MAX_VALUE / 2;

    @Override
    public void write(LivenessMessage value, WireWriter out) {
        switch (value) {
            case LivenessMessage.Heartbeat heartbeat ->
                    out.u8(HEARTBEAT)
                            .varint(heartbeat.incarnation())
                            .varint(heartbeat.sequence())
                            .varint(heartbeat.catalogVersion())
                            .varint(heartbeat.silenceMillis())
                            .bool(heartbeat.linked());
            case LivenessMessage.SwimProbe(long version, SwimMessage message) -> {
                switch (message) {
                    case SwimMessage.Ping ping -> head(PING, version, ping.number(), out);
                    case SwimMessage.PingRequest request ->
                            head(PING_REQUEST, version, request.number(), out)
                                    .i64(request.target().value());
                    case SwimMessage.Ack ack -> head(ACK, version, ack.number(), out);
                    case SwimMessage.Nack nack -> head(NACK, version, nack.number(), out);
                }
                write(message.updates(), out);
            }
        }
    }

    private static WireWriter head(int kind, long version, long number, WireWriter out) {
        return out.u8(kind).varint(version).varint(number);
    }

    private static void write(List<MemberUpdate> news, WireWriter out) {
        out.varint(news.size());
        for (MemberUpdate claim : news)
            out.i64(claim.node().value())
                    .u8(number(claim.liveness()))
                    .varint(claim.incarnation())
                    .i64(claim.reporter().value());
    }

    @Override
    public LivenessMessage read(WireReader in) {
        int kind = in.u8();
        if (kind == HEARTBEAT)
            return new LivenessMessage.Heartbeat(
                    in.varint(), in.varint(), in.varint(), in.varint(), in.bool());
        if (kind < PING || kind > NACK)
            throw new MalformedDataException("unknown kind of liveness message: " + kind);
        long version = in.varint();
        return new LivenessMessage.SwimProbe(version, probing(kind, in.varint(), in));
    }

    private static SwimMessage probing(int kind, long number, WireReader in) {
        return switch (kind) {
            case PING -> new SwimMessage.Ping(number, news(in));
            case PING_REQUEST ->
                    new SwimMessage.PingRequest(number, new NodeId(in.i64()), news(in));
            case ACK -> new SwimMessage.Ack(number, news(in));
            default -> new SwimMessage.Nack(number, news(in));
        };
    }

    private static List<MemberUpdate> news(WireReader in) {
        int count = in.count();
        List<MemberUpdate> news = new ArrayList<>();
        for (int i = 0; i < count; i++)
            news.add(
                    new MemberUpdate(
                            new NodeId(in.i64()),
                            liveness(in.u8()),
                            incarnation(in.varint()),
                            new NodeId(in.i64())));
        return List.copyOf(news);
    }

    private static int number(Liveness liveness) {
        return switch (liveness) {
            case ALIVE -> 0;
            case SUSPECTED -> 1;
            case DEAD -> 2;
        };
    }

    private static Liveness liveness(int number) {
        return switch (number) {
            case 0 -> Liveness.ALIVE;
            case 1 -> Liveness.SUSPECTED;
            case 2 -> Liveness.DEAD;
            default -> throw new MalformedDataException("unknown liveness state: " + number);
        };
    }

    private static long incarnation(long value) {
        if (value > MOST_INCARNATION)
            throw new MalformedDataException("the incarnation " + value + " is too large");
        return value;
    }
}
