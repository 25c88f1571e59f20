package io.capstan.node.identity;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.kernel.port.Disk;
import java.util.Optional;
import java.util.zip.CRC32C;

/// A small value on disk that is replaced as a whole. It is kept in two files that are written in
/// turn, so that a crash during a write leaves the other one intact.
///
/// Each file holds a version byte, the CRC32C of the rest, a number that rises with every write,
/// and the value. The valid file with the higher number counts.
public final class DualSlotFile {
    private static final int VERSION = 1;
    private static final int CHECKSUM_AT = 1;
    private static final int CHECKED_FROM = 5;

    /// The largest file, in bytes; a larger one is treated as damaged.
    private static final int MAX_BYTES = 64 << 20;

    private record Slot(long number, Bytes value) {}

    private final Disk disk;
    private final String name;
    private long newest;

    public DualSlotFile(Disk disk, String name) {
        this.disk = disk;
        this.name = name;
    }

    /// The value written last, or the one before it if the last write was never synced.
    public Optional<Bytes> read() {
        Optional<Slot> even = read(file(0));
        Optional<Slot> odd = read(file(1));
        Optional<Slot> best =
                even.isPresent() && (odd.isEmpty() || even.get().number > odd.get().number)
                        ? even
                        : odd;
        newest = best.map(Slot::number).orElse(0L);
        return best.map(Slot::value);
    }

    /// Writes the value and returns the file that must be synced before it counts; empty if the
    /// disk did not take it.
    public Optional<String> write(Bytes value) {
        long number = newest + 1;
        String file = file(number % 2);
        WireWriter out = new WireWriter(value.length() + 32);
        out.u8(VERSION).i32(0).i64(number).bytes(value);
        out.patchI32(CHECKSUM_AT, checksum(out.view(CHECKED_FROM)));
        disk.truncate(file, 0);
        if (disk.write(file, 0, out.bytes()) != Disk.WriteResult.DONE) return Optional.empty();
        newest = number;
        return Optional.of(file);
    }

    public void delete() {
        disk.delete(file(0));
        disk.delete(file(1));
    }

    private Optional<Slot> read(String file) {
        long size = disk.size(file);
        if (size <= 0) return Optional.empty();
        try {
            if (size > MAX_BYTES)
                throw new MalformedDataException(file + " has " + size + " bytes");
            Bytes bytes = disk.read(file, 0, (int) size);
            WireReader in = new WireReader(bytes);
            if (in.u8() != VERSION)
                throw new MalformedDataException(file + " is of another version");
            if (in.i32() != checksum(bytes.slice(CHECKED_FROM, bytes.length())))
                throw new MalformedDataException(file + " has a wrong checksum");
            long number = in.i64();
            Bytes value = in.bytes();
            in.requireEnd();
            return Optional.of(new Slot(number, value));
        } catch (MalformedDataException e) {
            return Optional.empty();
        }
    }

    private String file(long number) {
        return name + "." + number % 2;
    }

    private static int checksum(Bytes bytes) {
        CRC32C crc = new CRC32C();
        bytes.addTo(crc);
        return (int) crc.getValue();
    }
}
