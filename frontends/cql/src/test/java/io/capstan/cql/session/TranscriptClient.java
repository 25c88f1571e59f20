package io.capstan.cql.session;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.capstan.core.Bytes;
import io.capstan.cql.binary.BodyReader;
import io.capstan.cql.binary.BodyWriter;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.protocol.Frame;
import io.capstan.json.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs a line of a transcript, and describes the answer as `scripts/live/cql/native.py` does.
record TranscriptClient(TestClient client) {
    private static final int ONE = 1;
    private static final int ROWS = 2;
    private static final int SCHEMA_CHANGE = 5;

    Json.Obj run(Json.Obj line, long timestamp) {
        var answer = new Json.Obj();
        Bytes head =
                new BodyWriter()
                        .value(Bytes.utf8(((Json.Str) requireNonNull(line.get("cql"))).value()))
                        .toBytes();
        boolean isPrepared = line.get("values") != null;
        try {
            if (isPrepared) head = prepare(head, answer);
            List<Json> rows = new ArrayList<>();
            Bytes state = null;
            do {
                state =
                        readPage(
                                client.call(
                                        isPrepared ? Frame.EXECUTE : Frame.QUERY,
                                        request(head, line, state).int64(timestamp)),
                                rows,
                                answer);
            } while (state != null);
            return answer;
        } catch (CqlException refusal) {
            return new Json.Obj()
                    .put("error", refusal.kind().code())
                    .put("message", refusal.text());
        }
    }

    private Bytes prepare(Bytes text, Json.Obj answer) {
        BodyReader in = client.call(Frame.PREPARE, new BodyWriter().raw(text));
        in.int32();
        Bytes id = in.shortBytes();
        int flags = in.int32();
        int count = in.int32();
        answer.put("routing", Json.of(several(in.int32(), () -> Json.of(in.int16()))));
        answer.put("markers", columns(in, flags, count));
        return new BodyWriter().shortBytes(id).toBytes();
    }

    /// Up to the timestamp.
    private static BodyWriter request(Bytes head, Json.Obj line, @Nullable Bytes state) {
        List<Json> values =
                line.get("values") instanceof Json.Arr(List<Json> given) ? given : List.of();
        int flags =
                (values.isEmpty() ? 0 : 0x01)
                        | (line.get("page") == null ? 0 : 0x04)
                        | (state == null ? 0 : 0x08)
                        | 0x20;
        var out = new BodyWriter().raw(head).int16(ONE).int8(flags);
        if (!values.isEmpty()) out.int16(values.size());
        for (Json value : values) {
            if (value instanceof Json.Str(String bytes))
                out.value(Bytes.wrap(bytes.getBytes(ISO_8859_1)));
            else out.int32(value instanceof Json.Null ? -1 : -2);
        }
        if (line.get("page") instanceof Json.Num(String size)) out.int32(Integer.parseInt(size));
        return state == null ? out : out.value(state);
    }

    /// Returns the paging state.
    private static @Nullable Bytes readPage(BodyReader in, List<Json> rows, Json.Obj answer) {
        int kind = in.int32();
        answer.put("kind", kind);
        if (kind == SCHEMA_CHANGE)
            answer.put("change", Json.of(several(2, () -> Json.of(in.string()))));
        if (kind != ROWS) return null;
        int flags = in.int32();
        int count = in.int32();
        Bytes state = (flags & 0x02) == 0 ? null : in.value();
        answer.put("columns", columns(in, flags, count));
        rows.addAll(several(in.int32(), () -> Json.of(several(count, () -> cell(in.value())))));
        answer.put("rows", Json.of(rows));
        return state;
    }

    private static Json cell(@Nullable Bytes value) {
        return value == null ? Json.NULL : Json.of(new String(value.toArray(), ISO_8859_1));
    }

    private static Json columns(BodyReader in, int flags, int count) {
        List<Json> columns = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            if (i == 0 || (flags & 0x01) == 0) for (int names = 0; names < 2; names++) in.string();
            columns.add(nameAndType(in));
        }
        return Json.of(columns);
    }

    private static Json nameAndType(BodyReader in) {
        return Json.of(List.of(Json.of(in.string()), type(in)));
    }

    /// Section 4.2.5.2 of the protocol.
    private static Json type(BodyReader in) {
        int kind = in.int16();
        List<Json> parts =
                new ArrayList<>(List.of(kind == 0 ? Json.of(in.string()) : Json.of(kind)));
        switch (kind) {
            case 0x20, 0x22 -> parts.add(type(in));
            case 0x21 -> parts.addAll(several(2, () -> type(in)));
            case 0x31 -> parts.addAll(several(in.int16(), () -> type(in)));
            case 0x30 -> {
                in.string();
                parts.add(Json.of(in.string()));
                parts.addAll(several(in.int16(), () -> nameAndType(in)));
            }
            default -> {}
        }
        return parts.size() == 1 ? parts.getFirst() : Json.of(parts);
    }

    private static List<Json> several(int count, Supplier<Json> next) {
        return Stream.generate(next).limit(count).toList();
    }
}
