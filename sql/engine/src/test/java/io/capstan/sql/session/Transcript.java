package io.capstan.sql.session;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One rule, shown by statements on an empty database and by what PostgreSQL 15 answered.
///
/// In a file, `# rule` starts a transcript. Every other line is one message, and the indented lines
/// below it are the answer to its last statement. [TranscriptRecorder] writes those.
record Transcript(String rule, String text) {
    static List<Path> files() {
        Path folder = Path.of("../../sql/engine/src/test/resources/io/capstan/sql/session");
        return Stream.of(
                        "rows",
                        "foreign-keys",
                        "schema",
                        "sessions",
                        "cursors",
                        "tools",
                        "settings",
                        "large-objects")
                .map(name -> folder.resolve(name + ".txt"))
                .toList();
    }

    static List<Transcript> read(Path file) throws IOException {
        return Arrays.stream(Files.readString(file).split("(?m)^# "))
                .skip(1)
                .map(section -> section.strip().split("\n", 2))
                .map(parts -> new Transcript(parts[0], parts[1]))
                .toList();
    }

    /// The text with the answers of `database`.
    String replay(Function<String, List<String>> database) {
        List<String> lines = new ArrayList<>();
        for (String sql : text.lines().filter(line -> !line.startsWith(" ")).toList()) {
            lines.add(sql);
            database.apply(sql).stream()
                    .flatMap(String::lines)
                    .forEach(line -> lines.add("    " + line));
        }
        return String.join("\n", lines);
    }

    static List<String> count(long rows) {
        return rows == 0 ? List.of() : List.of("count: " + rows);
    }

    static List<String> error(
            @Nullable String state,
            @Nullable String message,
            @Nullable String detail,
            int position) {
        String first = "error " + state + (position == 0 ? "" : " at " + position) + ": " + message;
        return detail == null ? List.of(first) : List.of(first, detail);
    }
}
