package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.catalog.compat.StoredNotes;
import io.capstan.core.field.Field;
import io.capstan.core.field.Fields;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.wire.FieldsCodec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// What a job says of itself: what it waits for, or why it has ended.
///
/// @param isBlocked whether it cannot go on until somebody decides how
@Internal
public record JobNote(String text, boolean isBlocked) {
    public static final JobNote NONE = of("");

    /// The first byte of a job's row says which form its note has.
    static final int RELEASED_FORMAT = 1;

    private static final int FORMAT_WITH_FIELDS = 2;

    private static final Field<Boolean> BLOCKED = Field.ofFlag(1);

    public static JobNote of(String text) {
        return new JobNote(text, false);
    }

    public static JobNote blocked(String text) {
        return new JobNote(text, true);
    }

    /// The format of a job's row with this note, in a cluster at this version.
    int format(ClusterVersion version) {
        return !fields().isEmpty() && version.allows(Feature.STORED_FIELDS)
                ? FORMAT_WITH_FIELDS
                : RELEASED_FORMAT;
    }

    /// Whether the note in this row of a job has any.
    public static boolean hasFields(Bytes row) {
        return row.startsWith(Bytes.wrap(new byte[] {FORMAT_WITH_FIELDS}));
    }

    private Fields fields() {
        return isBlocked ? Fields.NONE.with(BLOCKED, true) : Fields.NONE;
    }

    WireWriter write(int format, WireWriter out) {
        if (format == RELEASED_FORMAT) return out.text(StoredNotes.encode(text, isBlocked));
        FieldsCodec.INSTANCE.write(fields(), out.text(text));
        return out;
    }

    static int readFormat(WireReader in) {
        int format = in.u8();
        if (format != RELEASED_FORMAT && format != FORMAT_WITH_FIELDS)
            throw new MalformedDataException("unknown job format: " + format);
        return format;
    }

    static JobNote read(int format, WireReader in) {
        return format == RELEASED_FORMAT
                ? StoredNotes.decode(in.text(), JobNote::new)
                : new JobNote(in.text(), FieldsCodec.readAnnounced(in).has(BLOCKED));
    }

    /// For people.
    @Override
    public String toString() {
        return isBlocked ? "needs a decision: " + text : text;
    }
}
