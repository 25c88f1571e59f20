package io.capstan.acceptance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/// The table of modules on the architecture page, which is the only place that says who may import
/// whom.
final class CodeMap {
    private static final Pattern ROW =
            Pattern.compile("(?m)^\\| `((?:\\w+/)?(\\w+))(/\\*)?` \\|[^|]*\\|([^|]*)\\|$");
    private static final Pattern NAME = Pattern.compile("\\w+");

    private final Map<String, Set<String>> importsByModule = new LinkedHashMap<>();

    private CodeMap() {}

    static CodeMap read() {
        Path root = RepositoryRoot.path();
        var map = new CodeMap();
        try {
            for (var row :
                    ROW.matcher(Files.readString(root.resolve("docs/internals/architecture.md")))
                            .results()
                            .toList()) {
                boolean isGroup = row.group(3) != null;
                assertThat(root.resolve(row.group(1)).resolve(isGroup ? "" : "pom.xml")).exists();
                map.add(
                        row.group(2),
                        NAME.matcher(row.group(4)).results().map(name -> name.group()).toList());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return map;
    }

    private void add(String module, List<String> imports) {
        var all = new TreeSet<>(imports);
        assertThat(imports)
                .as("what %s imports is in the rows above it", module)
                .isSubsetOf(modules());
        imports.forEach(imported -> all.addAll(mayImport(imported)));
        importsByModule.put(module, all);
    }

    Set<String> modules() {
        return importsByModule.keySet();
    }

    /// Those in the module's row, and what they may import.
    Set<String> mayImport(String module) {
        return Objects.requireNonNull(importsByModule.get(module));
    }
}
