package io.capstan.dynamo.table;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.dynamo.value.ValueCodec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/// A stream of a table's changes, from when it was enabled until it was disabled.
///
/// @param createdMillis also its label and the name of its rows
/// @param disabledMillis 0 while it is enabled
public record ChangeStream(long createdMillis, ViewType view, long disabledMillis) {
    /// How long a record can be read.
    public static final Duration RETENTION = Duration.ofHours(24);

    /// The position of each is stored.
    public enum ViewType {
        KEYS_ONLY,
        NEW_IMAGE,
        OLD_IMAGE,
        NEW_AND_OLD_IMAGES;

        public boolean hasOld() {
            return this == OLD_IMAGE || this == NEW_AND_OLD_IMAGES;
        }

        public boolean hasNew() {
            return this == NEW_IMAGE || this == NEW_AND_OLD_IMAGES;
        }
    }

    public boolean isEnabled() {
        return disabledMillis == 0;
    }

    public boolean isRetainedAt(long millis) {
        return isEnabled() || millis < disabledMillis + RETENTION.toMillis();
    }

    public String label() {
        return DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSS", Locale.ROOT)
                .format(Instant.ofEpochMilli(createdMillis).atOffset(ZoneOffset.UTC));
    }

    void write(WireWriter out) {
        ValueCodec.writeChoice(out.varint(createdMillis), view).varint(disabledMillis);
    }

    static ChangeStream read(WireReader in) {
        return new ChangeStream(
                in.varint(), ValueCodec.readChoice(in, ViewType.values()), in.varint());
    }
}
