package io.capstan.acceptance.process;

import io.capstan.acceptance.Unchecked;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/// Operations on a folder with all that is below it.
public final class Folders {
    private Folders() {}

    /// Sorted, so a folder comes before its files.
    public static List<Path> walk(Path folder) {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            throw new AssertionError(e);
        }
    }

    public static long mebibytes(Path folder) {
        return Math.ceilDiv(bytes(folder.toFile()), 1 << 20);
    }

    /// A node may delete files meanwhile, which `Files.walk` does not tolerate.
    private static long bytes(File file) {
        File[] children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children).mapToLong(Folders::bytes).sum();
    }

    public static void copy(Path from, Path to) {
        for (Path path : walk(from))
            Unchecked.run(() ->
                    Files.copy(
                            path,
                            to.resolve(from.relativize(path)),
                            StandardCopyOption.COPY_ATTRIBUTES));
    }

    static void delete(Path folder) {
        for (Path path : walk(folder).reversed()) Unchecked.run(() -> Files.delete(path));
    }
}
