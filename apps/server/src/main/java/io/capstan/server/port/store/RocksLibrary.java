package io.capstan.server.port.store;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/// Loads RocksDB's native library. RocksDB itself would unpack it into the temporary folder at
/// every start, where it stays after a kill. This class unpacks it once per version into the user's
/// cache (`$XDG_CACHE_HOME/capstan` or `~/.cache/capstan`), and leaves it to RocksDB if that folder
/// cannot be written.
///
/// The jar contains the library under one name, and RocksDB looks for it in a folder under another.
final class RocksLibrary {
    private static final String PACKED_NAME = Environment.getJniLibraryFileName("rocksdb");
    private static final String LOADED_NAME = Environment.getJniLibraryFileName("rocksdbjni");

    private static boolean loaded;

    private RocksLibrary() {}

    static synchronized void load() {
        if (loaded) return;
        try {
            RocksDB.loadLibrary(List.of(unpacked().toString()));
        } catch (IOException | UnsatisfiedLinkError e) {
            RocksDB.loadLibrary();
        }
        loaded = true;
    }

    /// The folder that holds the library.
    private static Path unpacked() throws IOException {
        Path folder = cache().resolve(jar());
        Path library = folder.resolve(LOADED_NAME);
        if (isWhole(library)) return folder;
        Files.createDirectories(folder);
        // Earlier versions unpacked it here under a name that RocksDB does not find.
        Files.deleteIfExists(folder.resolve(PACKED_NAME));
        try (FileChannel lock =
                        FileChannel.open(
                                folder.resolve("LOCK"),
                                StandardOpenOption.CREATE,
                                StandardOpenOption.WRITE);
                var _ = lock.lock()) {
            if (!isWhole(library)) unpack(library);
        }
        return folder;
    }

    /// Earlier versions did not sync the file, so a power cut may have shortened it.
    private static boolean isWhole(Path library) throws IOException {
        URL packed = RocksDB.class.getResource("/" + PACKED_NAME);
        return packed != null
                && Files.exists(library)
                && Files.size(library) == packed.openConnection().getContentLengthLong();
    }

    /// The draft always has the same name, so it replaces one that a killed process has left.
    private static void unpack(Path library) throws IOException {
        Path draft = library.resolveSibling(LOADED_NAME + ".new");
        try (InputStream packed = RocksDB.class.getResourceAsStream("/" + PACKED_NAME)) {
            if (packed == null) throw new IOException("no " + PACKED_NAME + " in RocksDB's jar");
            Files.copy(packed, draft, StandardCopyOption.REPLACE_EXISTING);
        }
        try (FileChannel written = FileChannel.open(draft, StandardOpenOption.WRITE)) {
            written.force(true);
        }
        Files.move(draft, library, StandardCopyOption.ATOMIC_MOVE);
    }

    /// The jar's file name contains the version.
    private static String jar() throws IOException {
        try {
            URI jar = RocksDB.class.getProtectionDomain().getCodeSource().getLocation().toURI();
            return String.valueOf(Path.of(jar).getFileName());
        } catch (URISyntaxException | SecurityException e) {
            throw new IOException("cannot locate RocksDB's jar", e);
        }
    }

    private static Path cache() {
        String home = System.getenv("XDG_CACHE_HOME");
        return home == null || home.isEmpty()
                ? Path.of(System.getProperty("user.home"), ".cache", "capstan")
                : Path.of(home, "capstan");
    }
}
