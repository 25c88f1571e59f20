package io.capstan.backup.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/// Reads a file with lines of `NAME=VALUE`, as a shell or AWS's `credentials` file has them. Of
/// several profiles it takes `default`.
public final class S3Variables {
    private S3Variables() {}

    public static Map<String, String> read(Path file) throws IOException {
        Map<String, String> variables = new TreeMap<>();
        List<String> lines =
                Files.readAllLines(file).stream()
                        .map(line -> line.replace("\uFEFF", "").strip())
                        .toList();
        boolean hasProfiles = lines.stream().filter(line -> line.startsWith("[")).count() > 1;
        boolean applies = true;
        for (String line : lines) {
            if (hasProfiles && line.startsWith("[")) applies = line.equals("[default]");
            String[] parts = line.split("=", 2);
            if (applies && parts.length == 2)
                variables.put(
                        parts[0].replaceFirst("^export\\s", "").strip().toUpperCase(Locale.ROOT),
                        parts[1].strip().replaceFirst("^([\"'])(.*)\\1$", "$2"));
        }
        return variables;
    }
}
