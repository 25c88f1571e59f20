package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.function.LongConsumer;

/// Encodes replies for one version of the protocol.
public final class RespWriter {
    /// A longer request or reply does not fit into one call of a shard program, and goes in parts.
    public static final int MAX_MESSAGE_BYTES = (4 << 20) - (64 << 10);

    private final WireWriter out = new WireWriter(64);
    private final boolean isResp3;
    private final LongConsumer beforeGrowing;

    private RespWriter(boolean isResp3, LongConsumer beforeGrowing) {
        this.isResp3 = isResp3;
        this.beforeGrowing = beforeGrowing;
    }

    public static Bytes encode(Reply reply, boolean isResp3) {
        return encode(reply, isResp3, _ -> {});
    }

    /// `beforeGrowing` hears of each size that the result reaches, and may throw.
    public static Bytes encode(Reply reply, boolean isResp3, LongConsumer beforeGrowing) {
        RespWriter writer = new RespWriter(isResp3, beforeGrowing);
        writer.write(reply);
        return writer.out.take();
    }

    /// What a client sends for a command.
    public static Bytes request(List<Bytes> arguments) {
        return encode(new Reply.Array(Reply.bulks(arguments)), false);
    }

    /// The line before so many encoded items.
    public static Bytes arrayHeader(int items) {
        return Texts.bytes("*" + items + "\r\n");
    }

    private void write(Reply reply) {
        switch (reply) {
            case Reply.Bulk(Bytes value) -> blob('$', value);
            case Reply.Int(long value) -> line(':', Long.toString(value));
            case Reply.Status(String text) -> line('+', text);
            case Reply.Failure(String text) -> line('-', text);
            case Reply.Null(boolean isArray) ->
                    line(isResp3 ? '_' : isArray ? '*' : '$', isResp3 ? "" : "-1");
            case Reply.Array(List<Reply> items) -> aggregate('*', items.size(), items);
            case Reply.MapOf(List<Reply> items) -> aggregate('%', items.size() / 2, items);
            case Reply.SetOf(List<Reply> items) -> aggregate('~', items.size(), items);
            case Reply.Push(List<Reply> items) -> aggregate('>', items.size(), items);
            case Reply.Decimal(double value) -> lineOrBulk(',', Numbers.print(value));
            case Reply.BigNumber(String digits) -> lineOrBulk('(', digits);
            case Reply.Bool(boolean value) -> {
                if (isResp3) line('#', value ? "t" : "f");
                else write(Reply.oneIf(value));
            }
            case Reply.Verbatim(String format, Bytes value) -> {
                if (isResp3) blob('=', Texts.bytes(format + ":").concat(value));
                else blob('$', value);
            }
        }
    }

    private void aggregate(char type, int count, List<Reply> items) {
        line(isResp3 ? type : '*', Integer.toString(isResp3 ? count : items.size()));
        for (Reply item : items) write(item);
    }

    private void lineOrBulk(char type, String text) {
        if (isResp3) line(type, text);
        else blob('$', Texts.bytes(text));
    }

    private void blob(char type, Bytes value) {
        line(type, Integer.toString(value.length()));
        beforeGrowing.accept((long) out.size() + value.length());
        out.raw(value).u8('\r').u8('\n');
    }

    /// A line may repeat a client's bytes, and those must not end it.
    private void line(char type, String text) {
        beforeGrowing.accept((long) out.size() + text.length());
        out.u8(type);
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            out.u8(next == '\r' || next == '\n' ? ' ' : next);
        }
        out.u8('\r').u8('\n');
    }
}
