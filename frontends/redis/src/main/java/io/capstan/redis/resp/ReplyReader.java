package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Decodes the replies that a server has written. It trusts their form.
public final class ReplyReader {
    private final Bytes input;
    private int at;

    public ReplyReader(Bytes input) {
        this.input = input;
    }

    public static Reply decode(Bytes whole) {
        return Objects.requireNonNull(new ReplyReader(whole).next(), "an incomplete reply");
    }

    /// How many bytes the complete replies have had.
    public int position() {
        return at;
    }

    /// Null if the input ends within the reply.
    public @Nullable Reply next() {
        int start = at;
        Reply reply = read();
        if (reply == null) at = start;
        return reply;
    }

    private @Nullable Reply read() {
        int end = at;
        while (end < input.length() && input.at(end) != '\n') end++;
        if (end == input.length()) return null;
        byte type = input.at(at);
        Bytes line = input.slice(at + 1, end - 1);
        String text = Texts.of(line);
        at = end + 1;
        return switch (type) {
            case '+' -> new Reply.Status(text);
            case '-' -> new Reply.Failure(text);
            case ':' -> Reply.of(Long.parseLong(text));
            case '_' -> Reply.NULL;
            case ',' -> new Reply.Decimal(Numbers.decimal(line));
            case '#' -> new Reply.Bool(text.equals("t"));
            case '(' -> new Reply.BigNumber(text);
            case '$' -> blob(Integer.parseInt(text), Reply.Bulk::new);
            case '=' -> blob(Integer.parseInt(text), ReplyReader::verbatim);
            case '*' -> items(Integer.parseInt(text), Reply.Array::new);
            case '~' -> items(Integer.parseInt(text), Reply.SetOf::new);
            case '>' -> items(Integer.parseInt(text), Reply.Push::new);
            case '%' -> items(2 * Integer.parseInt(text), Reply.MapOf::new);
            default -> throw new MalformedDataException("a reply begins with " + (char) type);
        };
    }

    private static Reply verbatim(Bytes blob) {
        return new Reply.Verbatim(Texts.of(blob.slice(0, 3)), blob.slice(4, blob.length()));
    }

    private @Nullable Reply blob(int length, Function<Bytes, Reply> type) {
        if (length < 0) return Reply.NULL;
        at += length + 2;
        return at > input.length() ? null : type.apply(input.slice(at - length - 2, at - 2));
    }

    private @Nullable Reply items(int count, Function<List<Reply>, Reply> type) {
        if (count < 0) return Reply.NULL_ARRAY;
        List<Reply> items = new ArrayList<>();
        while (items.size() < count) {
            Reply item = read();
            if (item == null) return null;
            items.add(item);
        }
        return type.apply(items);
    }
}
