package io.capstan.backup.format;

import io.capstan.backup.store.BackupLocation;
import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/// The frame of the files that no manifest lists: `MAGIC`, the format's number, and compressed, the
/// file's name and its content. A SHA-256 follows.
final class CheckedFile {
    private static final Bytes MAGIC = Bytes.utf8("capstan file\n");
    static final int FIRST_FORMAT = 1;

    /// That of a segment with merged rows.
    static final int MERGED_FORMAT = 2;

    private CheckedFile() {}

    static void write(BackupLocation target, String name, Consumer<WireWriter> content) {
        write(target, name, FIRST_FORMAT, content);
    }

    static void write(
            BackupLocation target, String name, int format, Consumer<WireWriter> content) {
        WireWriter out = new WireWriter().text(name);
        content.accept(out);
        Bytes compressed = Bytes.wrap(Zlib.compress(out.take()));
        target.write(
                name,
                Sha256.append(new WireWriter().raw(MAGIC).varint(format).raw(compressed).take()));
    }

    static <T> Optional<T> read(
            BackupLocation target, String name, Function<WireReader, T> decode) {
        try {
            return target.read(name, Backups.MAX_MANIFEST_BYTES)
                    .map(stored -> decode.apply(open(name, stored)));
        } catch (MalformedDataException e) {
            throw new DamagedFileException(name, "it cannot be decoded: " + e.getMessage());
        }
    }

    private static WireReader open(String name, byte[] stored) {
        var frame = new WireReader(Sha256.verified(name, MAGIC, stored));
        var _ = ManifestFile.readFormat(name, frame, MERGED_FORMAT);
        var in = new WireReader(Zlib.decompress(name, frame.raw(frame.remaining()).toArray()));
        if (!in.text().equals(name))
            throw new DamagedFileException(name, "it has the content of another file");
        return in;
    }
}
