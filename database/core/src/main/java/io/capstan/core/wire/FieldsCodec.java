package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes [Fields]: their count, then the tag, length and bytes of each, by rising tags.
public enum FieldsCodec implements Codec<Fields> {
    INSTANCE;

    /// More are malformed.
    private static final int MAX_FIELDS = 64;

    /// A field whose value has this codec. Reading it can throw [MalformedDataException].
    public static <T> Field<T> field(int tag, Codec<T> codec) {
        return new Field<>(tag, codec::encode, bytes -> Optional.of(codec.decode(bytes)));
    }

    public static Field<SortedMap<String, String>> textsByName(int tag) {
        return field(tag, Codec.byName(Codec.of((text, out) -> out.text(text), WireReader::text)));
    }

    @Override
    public void write(Fields value, WireWriter out) {
        out.varint(value.byTag().size());
        value.byTag().forEach((tag, bytes) -> out.varint(tag).bytes(bytes));
    }

    @Override
    public Fields read(WireReader in) {
        int count = in.count();
        if (count > MAX_FIELDS)
            throw new MalformedDataException("a value has " + count + " fields");
        SortedMap<Integer, Bytes> byTag = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            int tag = in.varintAsInt();
            if (i > 0 && tag <= byTag.lastKey())
                throw new MalformedDataException("the tags of fields do not rise");
            byTag.put(tag, in.bytes());
        }
        return new Fields(byTag);
    }

    /// Reads them behind a mark that is written only if there are any.
    public static Fields readAnnounced(WireReader in) {
        Fields fields = INSTANCE.read(in);
        if (fields.isEmpty()) throw new MalformedDataException("the announced fields are missing");
        return fields;
    }
}
