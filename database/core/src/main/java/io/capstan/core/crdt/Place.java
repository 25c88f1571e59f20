package io.capstan.core.crdt;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;

/// A counter, a register or one element of a set within a row. A map is only the common path of its
/// fields. The order keeps all places below a path together, those of the path itself first.
///
/// @param element empty unless the type is `SET`
record Place(List<String> path, CrdtType type, String element) implements Comparable<Place> {
    boolean isBelow(List<String> prefix) {
        return path.size() >= prefix.size() && path.subList(0, prefix.size()).equals(prefix);
    }

    /// At least the bytes that it takes in JSON.
    int weight() {
        int weight = weight(element);
        for (String field : path) weight += weight(field);
        return weight;
    }

    static int weight(String text) {
        return Bytes.utf8(CrdtJson.quote(text)).length() + 3;
    }

    @Override
    public int compareTo(Place other) {
        for (int i = 0; i < path.size() && i < other.path.size(); i++) {
            int byField = path.get(i).compareTo(other.path.get(i));
            if (byField != 0) return byField;
        }
        if (path.size() != other.path.size())
            return Integer.compare(path.size(), other.path.size());
        return type != other.type ? type.compareTo(other.type) : element.compareTo(other.element);
    }

    void write(WireWriter out) {
        writePath(path, out);
        out.u8(type.number).text(element);
    }

    static Place read(WireReader in) {
        List<String> path = readPath(in);
        int number = in.u8();
        for (CrdtType type : CrdtType.values())
            if (type.number == number && type != CrdtType.MAP)
                return new Place(path, type, in.text());
        throw new MalformedDataException("unknown type: " + number);
    }

    static void writePath(List<String> path, WireWriter out) {
        out.varint(path.size());
        path.forEach(out::text);
    }

    static List<String> readPath(WireReader in) {
        List<String> path = new ArrayList<>();
        for (int i = in.count(); i > 0; i--) path.add(in.text());
        return List.copyOf(path);
    }
}
