package io.capstan.sql.notification;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;

/// What one transaction tells the listeners of its database.
///
/// It travels as deletions of keys that never exist. So it commits with the transaction and gets
/// its timestamp, conflicts with nothing, and leaves no row to clean up or to back up.
///
/// | part of a key | bytes |
/// | --- | --- |
/// | storage id 0 and the letter `n` | 5 |
/// | the sender, and its number for the batch | 16 |
/// | the number of the piece | 4 |
/// | a piece of the encoded batch | the rest |
///
/// @param sender tells the session from all others
/// @param number rises with each batch of the sender
/// @param beginsListening whether the transaction has a LISTEN, which takes effect at this place
public record NotificationBatch(
        long sender, long number, boolean beginsListening, List<Notification> notifications) {
    public static final Bytes KEY_PREFIX = new WireWriter().i32(0).u8('n').take();

    private static final int FORMAT = 1;
    private static final int ID_END = KEY_PREFIX.length() + 2 * Long.BYTES;
    private static final int HEADER_BYTES = ID_END + Integer.BYTES;

    /// Keeps a key below the store's limit.
    private static final int PIECE_BYTES = 4_000;

    public List<Bytes> keys() {
        var out = new WireWriter().u8(FORMAT).bool(beginsListening).i32(notifications.size());
        for (Notification sent : notifications)
            out.i32(sent.processId()).text(sent.channel()).text(sent.payload());
        Bytes encoded = out.take();
        List<Bytes> keys = new ArrayList<>();
        for (int start = 0; start < encoded.length(); start += PIECE_BYTES) {
            Bytes piece = encoded.slice(start, Math.min(encoded.length(), start + PIECE_BYTES));
            var key = new WireWriter().raw(KEY_PREFIX).i64(sender).i64(number).i32(keys.size());
            keys.add(key.raw(piece).take());
        }
        return keys;
    }

    /// The batches in the keys that were deleted at one timestamp. Leaves out what is no batch,
    /// which only a client of the key-value interface can cause.
    public static List<NotificationBatch> read(SortedSet<Bytes> keys) {
        Map<Bytes, WireWriter> encodedById = new LinkedHashMap<>();
        for (Bytes key : keys) {
            if (key.length() <= HEADER_BYTES) continue;
            encodedById
                    .computeIfAbsent(
                            key.slice(KEY_PREFIX.length(), ID_END), id -> new WireWriter().raw(id))
                    .raw(key.slice(HEADER_BYTES, key.length()));
        }
        return encodedById.values().stream()
                .flatMap(encoded -> decode(new WireReader(encoded.take())).stream())
                .toList();
    }

    private static Optional<NotificationBatch> decode(WireReader in) {
        try {
            long sender = in.i64();
            long number = in.i64();
            if (in.u8() != FORMAT) return Optional.empty();
            boolean beginsListening = in.bool();
            List<Notification> notifications = new ArrayList<>();
            for (int left = in.i32(); left > 0; left--)
                notifications.add(new Notification(in.i32(), in.text(), in.text()));
            return Optional.of(
                    new NotificationBatch(sender, number, beginsListening, notifications));
        } catch (MalformedDataException _) {
            return Optional.empty();
        }
    }
}
