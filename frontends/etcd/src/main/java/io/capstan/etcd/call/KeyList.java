package io.capstan.etcd.call;

import io.capstan.core.Bytes;
import io.capstan.etcd.keyspace.Selection;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.ProtoJson;
import io.capstan.etcd.message.ProtobufWriter;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import java.util.ArrayList;
import java.util.List;

/// The keys of a long answer, in parts that are encoded one at a time.
///
/// @param field their number in protobuf
/// @param name their name in JSON
public record KeyList(int field, String name, List<List<KeyValue>> parts) {
    private static final int PART_BYTES = 128 << 10;

    public static KeyList ofRange(List<KeyValue> kvs) {
        return new KeyList(2, "kvs", cut(kvs));
    }

    public static KeyList ofDeletion(List<KeyValue> kvs) {
        return new KeyList(3, "prev_kvs", cut(kvs));
    }

    private static List<List<KeyValue>> cut(List<KeyValue> kvs) {
        List<List<KeyValue>> parts = new ArrayList<>();
        for (int from = 0, until = 0; from < kvs.size(); from = until) {
            for (long bytes = 0; bytes < PART_BYTES && until < kvs.size(); until++)
                bytes += Selection.bytes(kvs.get(until));
            parts.add(kvs.subList(from, until));
        }
        return parts;
    }

    Bytes protobuf(List<KeyValue> part) {
        ProtobufWriter out =
                new ProtobufWriter((int) part.stream().mapToLong(Selection::bytes).sum());
        for (KeyValue kv : part) out.message(field, kv);
        return out.bytes();
    }

    /// The elements of a part, with the comma that follows or the end of the answer.
    Bytes json(int index) {
        Bytes array =
                JsonText.print(Json.of(parts.get(index).stream().map(ProtoJson::write).toList()));
        return array.slice(1, array.length() - 1)
                .concat(Bytes.utf8(index + 1 < parts.size() ? "," : "]}"));
    }
}
