package io.capstan.zookeeper.call;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The encodings of lists, and of data that can be null.
public final class Fields {
    private Fields() {}

    public static <T> WireWriter writeList(
            WireWriter out, List<T> items, BiConsumer<T, WireWriter> write) {
        out.varint(items.size());
        for (T item : items) write.accept(item, out);
        return out;
    }

    public static <T> List<T> readList(WireReader in, Function<WireReader, T> read) {
        int count = in.count();
        if (count <= 1) return count == 0 ? List.of() : List.of(read.apply(in));
        List<T> items = new ArrayList<>(count);
        while (items.size() < count) items.add(read.apply(in));
        return items;
    }

    public static WireWriter writeData(WireWriter out, @Nullable Bytes data) {
        return data == null ? out.bool(false) : out.bool(true).bytes(data);
    }

    public static @Nullable Bytes readData(WireReader in) {
        return in.bool() ? in.bytes() : null;
    }
}
