package io.capstan.transfer.write;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.Set;

/// Where exported rows go: standard output, or a file that gets its name only once it is whole and
/// synced, so that after a crash there is the old file or the new one.
///
/// Until then the rows are in a file of another name beside it, which is deleted if the export
/// fails.
public final class RowSink implements AutoCloseable {
    /// The name that stands for standard output.
    public static final String STANDARD_OUTPUT = "-";

    private static final int BUFFER_BYTES = 1 << 16;

    /// Names that are tried for the unfinished file, should killed exports have left some.
    private static final int MAX_UNFINISHED = 100;

    /// A file that becomes `name`.
    private record Unfinished(Path path, FileChannel file, Path name) {}

    private final OutputStream out;
    private final Optional<Unfinished> unfinished;

    /// `before`: what was printed earlier, which comes first on standard output.
    public static RowSink of(String name, PrintWriter before) throws IOException {
        if (name.equals(STANDARD_OUTPUT)) {
            before.flush();
            return new RowSink(new FileOutputStream(FileDescriptor.out), Optional.empty());
        }
        Path path = Path.of(name);
        if (Files.exists(path) && !Files.isRegularFile(path)) // a pipe or a device
        return new RowSink(Files.newOutputStream(path), Optional.empty());
        Path real = Files.exists(path) ? path.toRealPath() : path.toAbsolutePath();
        Unfinished file = create(real);
        return new RowSink(Channels.newOutputStream(file.file()), Optional.of(file));
    }

    /// Never a file that is there already: it may be somebody's.
    private static Unfinished create(Path name) throws IOException {
        for (int i = 1; ; i++) {
            Path path = name.resolveSibling(name.getFileName() + "." + i + ".part");
            try {
                FileChannel file =
                        FileChannel.open(
                                path,
                                Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                                permissions(name));
                return new Unfinished(path, file, name);
            } catch (FileAlreadyExistsException e) {
                if (i == MAX_UNFINISHED) throw e;
            }
        }
    }

    /// Those of the file that is replaced: who could not read the old one must not read the new
    /// one.
    private static FileAttribute<?>[] permissions(Path replaced) throws IOException {
        if (!Files.exists(replaced)) return new FileAttribute<?>[0];
        PosixFileAttributeView view =
                Files.getFileAttributeView(replaced, PosixFileAttributeView.class);
        if (view == null) return new FileAttribute<?>[0];
        return new FileAttribute<?>[] {
            PosixFilePermissions.asFileAttribute(view.readAttributes().permissions())
        };
    }

    private RowSink(OutputStream out, Optional<Unfinished> unfinished) {
        this.out = new BufferedOutputStream(out, BUFFER_BYTES);
        this.unfinished = unfinished;
    }

    public OutputStream out() {
        return out;
    }

    /// All rows are written: the file gets its name, in place of one that was there.
    public void keep() throws IOException {
        out.flush();
        if (unfinished.isEmpty()) return;
        Unfinished file = unfinished.get();
        file.file().force(true);
        out.close();
        Files.move(
                file.path(),
                file.name(),
                StandardCopyOption.ATOMIC_MOVE,
                StandardCopyOption.REPLACE_EXISTING);
        syncFolder(file.name());
    }

    /// Else a crash could undo the renaming.
    private static void syncFolder(Path file) throws IOException {
        Path folder = file.getParent();
        if (folder == null) return;
        try (FileChannel names = FileChannel.open(folder, StandardOpenOption.READ)) {
            names.force(true);
        }
    }

    @Override
    public void close() throws IOException {
        if (unfinished.isEmpty()) return;
        try (out) {
            Files.deleteIfExists(unfinished.get().path());
        }
    }
}
