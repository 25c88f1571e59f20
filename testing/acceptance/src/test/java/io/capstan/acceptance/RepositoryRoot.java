package io.capstan.acceptance;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/// Finds the repository's folder from any folder inside it.
public final class RepositoryRoot {
    private RepositoryRoot() {}

    public static Path path() {
        Path folder = Path.of("").toAbsolutePath();
        while (!Files.exists(folder.resolve("capstan"))) {
            folder = Objects.requireNonNull(folder.getParent(), "no launcher in any folder above");
        }
        return folder;
    }
}
