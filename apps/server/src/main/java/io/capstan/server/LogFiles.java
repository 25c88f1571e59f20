package io.capstan.server;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.system.SystemSession.LogFile;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// Lists the segments of a node's log, for `pg_ls_waldir()`.
final class LogFiles {
    private LogFiles() {}

    static List<LogFile> in(Path dataFolder) {
        List<LogFile> found = new ArrayList<>();
        try (DirectoryStream<Path> segments =
                Files.newDirectoryStream(
                        dataFolder.resolve("log"), "log-" + "[0-9a-f]".repeat(16))) {
            for (Path segment : segments) add(segment, found);
        } catch (IOException | DirectoryIteratorException e) {
            throw new SqlException(
                    SqlState.SYSTEM_ERROR, "could not list the node's log: " + e.getMessage());
        }
        return found;
    }

    private static void add(Path segment, List<LogFile> found) throws IOException {
        try {
            BasicFileAttributes file = Files.readAttributes(segment, BasicFileAttributes.class);
            found.add(
                    new LogFile(
                            segment.getFileName().toString(),
                            file.size(),
                            file.lastModifiedTime().to(TimeUnit.MICROSECONDS)));
        } catch (NoSuchFileException _) {
            // The node has just removed it.
        }
    }
}
