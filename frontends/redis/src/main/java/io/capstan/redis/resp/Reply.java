package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The answer to a command, as RESP 3 types it. [RespWriter] reduces it for clients of RESP 2. A
/// text holds one byte in each character ([Texts]).
public sealed interface Reply {
    Reply OK = new Status("OK");
    Reply NULL = new Null(false);
    Reply NULL_ARRAY = new Null(true);

    record Status(String text) implements Reply {}

    /// `text` begins with the code, such as `ERR`.
    record Failure(String text) implements Reply {}

    record Int(long value) implements Reply {}

    record Bulk(Bytes value) implements Reply {}

    /// RESP 2 has one null for strings and one for arrays.
    record Null(boolean isArray) implements Reply {}

    record Array(List<Reply> items) implements Reply {}

    /// Keys and values alternate.
    record MapOf(List<Reply> items) implements Reply {}

    record SetOf(List<Reply> items) implements Reply {}

    /// A message that no request has asked for.
    record Push(List<Reply> items) implements Reply {}

    record Decimal(double value) implements Reply {}

    record Bool(boolean value) implements Reply {}

    record BigNumber(String digits) implements Reply {}

    /// `format` has three letters, such as `txt`.
    record Verbatim(String format, Bytes value) implements Reply {}

    static Reply of(long value) {
        return new Int(value);
    }

    static Reply oneIf(boolean condition) {
        return new Int(condition ? 1 : 0);
    }

    static Reply of(@Nullable Bytes value) {
        return value == null ? NULL : new Bulk(value);
    }

    static Reply of(String text) {
        return new Bulk(Texts.bytes(text));
    }

    static Reply array(Reply... items) {
        return new Array(List.of(items));
    }

    static Reply map(Reply... items) {
        return new MapOf(List.of(items));
    }

    static List<Reply> bulks(Collection<Bytes> values) {
        List<Reply> items = new ArrayList<>(values.size());
        for (Bytes value : values) items.add(new Bulk(value));
        return items;
    }
}
