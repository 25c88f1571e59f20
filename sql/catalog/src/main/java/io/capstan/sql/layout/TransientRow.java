package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyHash;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.TableStorage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A row of a published table that one transaction has written and deleted. No version has it, so
/// it travels to replication slots like a notification: as deletions of keys that never exist.
///
/// | part of a key | bytes |
/// | --- | --- |
/// | storage id 0 and the letter `D` | 5 |
/// | its number in the transaction | 8 |
/// | the hash of the row's key, which tells it from the rows of commits with the same time | 8 |
/// | how many pieces it has, and the number of this one | 8 |
/// | a piece of the row's key and value | the rest |
///
/// @param value refers to no chunks
public record TransientRow(Bytes key, Bytes value) {
    public static final Bytes KEY_PREFIX = new WireWriter().i32(0).u8('D').take();

    private static final int ID_END = KEY_PREFIX.length() + 2 * Long.BYTES;
    private static final int HEADER_BYTES = ID_END + 2 * Integer.BYTES;

    /// Keeps a key below the store's limit.
    private static final int PIECE_BYTES = 4_000;

    /// Whether those of a table go into its own keyspace, so that they stay in its region. The
    /// others go into the main one of the database.
    public static boolean stayWith(TableStorage storage) {
        return storage.isRegional() && fitInto(storage);
    }

    /// Whether its keyspace can have some. A table gains and loses a placement without new storage.
    public static boolean fitInto(TableStorage storage) {
        return storage.keyspace().ordered() && !storage.isDirectory();
    }

    public List<Bytes> pieces(long number) {
        Bytes encoded = new WireWriter().bytes(key).raw(value).take();
        int count = Math.ceilDiv(encoded.length(), PIECE_BYTES);
        List<Bytes> pieces = new ArrayList<>();
        for (int start = 0; start < encoded.length(); start += PIECE_BYTES) {
            var piece =
                    new WireWriter()
                            .raw(KEY_PREFIX)
                            .i64(number)
                            .i64(KeyHash.of(key))
                            .i32(count)
                            .i32(pieces.size());
            pieces.add(
                    piece.raw(encoded.slice(start, Math.min(encoded.length(), start + PIECE_BYTES)))
                            .take());
        }
        return pieces;
    }

    public static boolean isPiece(Bytes key) {
        return key.length() > HEADER_BYTES && key.startsWith(KEY_PREFIX);
    }

    /// Takes the pieces of one commit in the order of their keys.
    public static final class Reader {
        private WireWriter encoded = new WireWriter();

        /// Returns the row with its last piece.
        public Optional<TransientRow> add(Bytes piece) {
            encoded.raw(piece.slice(HEADER_BYTES, piece.length()));
            if (piece.intAt(ID_END + Integer.BYTES) + 1 < piece.intAt(ID_END))
                return Optional.empty();
            var in = new WireReader(encoded.take());
            encoded = new WireWriter();
            return Optional.of(new TransientRow(in.bytes(), in.raw(in.remaining())));
        }
    }
}
