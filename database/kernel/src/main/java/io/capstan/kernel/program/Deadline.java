package io.capstan.kernel.program;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// A program that the shard's leader runs through the log once a time has come, on one partition of
/// a table with `partitioning=prefix`.
///
/// A deadline is an ordinary row of its partition, under [#key]. So programs and transactions set,
/// move and cancel it with a put or delete, and it follows its partition through splits, changes of
/// leader and backups. The entry that runs the program deletes the row first. A full disk accepts
/// that entry, so the program should free space.
///
/// @param atMillis the program never runs in an entry with an earlier time
/// @param graceMillis a new leader waits so long before it runs the program, so that clients who
///   could not move the deadline without a leader get the time to do that
@Internal
public record Deadline(long atMillis, long graceMillis, int kind, Bytes arguments) {
    /// The kind of the built-in program that runs a deadline if it is due. Its argument is the key.
    public static final int FIRE = 3;

    /// Follows the prefix of the partition in the key of every deadline. Gateways keep their own
    /// keys below it.
    public static final Bytes MARKER = Bytes.wrap(new byte[] {-1, -1, 'd'});

    private static final int FORMAT = 1;

    /// The key of the deadline with this name, in the partition of `keyInPartition`.
    public static Bytes key(Bytes keyInPartition, Bytes name) {
        return keyInPartition.slice(0, Partitions.PREFIX_BYTES).concat(MARKER).concat(name);
    }

    public static boolean isKey(Bytes key) {
        return key.length() > Partitions.PREFIX_BYTES
                && key.at(Partitions.PREFIX_BYTES) == MARKER.at(0)
                && key.slice(Partitions.PREFIX_BYTES, key.length()).startsWith(MARKER);
    }

    /// The value of its row.
    public Bytes encode() {
        WireWriter out = new WireWriter(24 + arguments.length());
        return out.u8(FORMAT)
                .i64(atMillis)
                .varint(graceMillis)
                .varint(kind)
                .bytes(arguments)
                .bytes();
    }

    /// Empty if the value is no deadline; any client can write any row.
    public static Optional<Deadline> decode(Bytes value) {
        try {
            WireReader in = new WireReader(value);
            return in.u8() == FORMAT
                    ? Optional.of(
                            new Deadline(in.i64(), in.varint(), (int) in.varint(), in.bytes()))
                    : Optional.empty();
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }

    /// The call that runs the deadline under this key.
    public static ProgramCall firing(Bytes key) {
        return new ProgramCall(FIRE, Partitions.around(key), key);
    }

    /// The deadline may have been moved or cancelled since the leader looked at it.
    static Bytes fire(Bytes key, ProgramRows rows, ShardPrograms programs) {
        Deadline deadline = rows.get(key).flatMap(row -> decode(row.value())).orElse(null);
        if (deadline == null || deadline.atMillis > rows.time().millis()) return Bytes.EMPTY;
        if (!isKey(key) || deadline.kind == FIRE)
            throw new IllegalArgumentException(key + " is no deadline");
        rows.delete(key);
        programs.find(deadline.kind).orElseThrow().run(deadline.arguments, rows);
        return Bytes.EMPTY;
    }
}
