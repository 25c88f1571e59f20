package io.capstan.acceptance.damage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The files of a data folder. Together the patterns match every name.
enum FileKind {
    NEWEST_SEGMENT("`log/log-*`, the newest", "log/log-.*"),
    OLDER_SEGMENT("`log/log-*`, the one before", "log/log-.*"),
    IDENTITY("`log/identity.*`, the newer", "log/identity\\..*"),
    CATALOG("`log/catalog.*`, the newer", "log/catalog.*"),
    OTHER_LOG_FILES("all other files in `log`", "log/(?!log-|identity\\.|catalog).*"),
    TABLE("`store/*.sst`, the largest", "store/.*\\.sst"),
    MANIFEST("`store/MANIFEST-*`", "store/MANIFEST-.*"),
    CURRENT("`store/CURRENT`", "store/CURRENT"),
    OTHER_STORE_FILES("all other files in `store`", "store/(?!.*\\.sst|MANIFEST-|CURRENT).*"),
    OTHER_FILES("all files beside these folders", "(?!log/|store/).*");

    final String title;
    private final String pattern;

    FileKind(String title, String pattern) {
        this.title = title;
        this.pattern = pattern;
    }

    List<Path> victimsIn(Path data) throws IOException {
        try (Stream<Path> files = Files.walk(data)) {
            List<Path> all =
                    files.filter(file ->
                                    Files.isRegularFile(file)
                                            && data.relativize(file).toString().matches(pattern))
                            .sorted()
                            .toList();
            assertThat(all).as(title).isNotEmpty();
            return switch (this) {
                case NEWEST_SEGMENT -> List.of(all.getLast());
                case OLDER_SEGMENT -> List.of(all.get(all.size() - 2));
                case IDENTITY, CATALOG ->
                        List.of(
                                Collections.max(
                                        all,
                                        Comparator.comparingLong(
                                                file -> file.toFile().lastModified())));
                case TABLE ->
                        List.of(
                                Collections.max(
                                        all,
                                        Comparator.comparingLong(file -> file.toFile().length())));
                case OTHER_LOG_FILES, MANIFEST, CURRENT, OTHER_STORE_FILES, OTHER_FILES -> all;
            };
        }
    }
}
