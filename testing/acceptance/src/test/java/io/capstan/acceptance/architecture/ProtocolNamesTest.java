package io.capstan.acceptance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.node.Protocols;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Code outside `replication` asks a table for its traits, never for the name of its protocol.
/// Class files do not show that, so this test reads the sources.
@Tag("slow")
final class ProtocolNamesTest {
    private static final Path ROOT = Path.of("../..");

    private static final String NAME = "\"(?:" + String.join("|", Protocols.names()) + ")\"";

    /// A comparison with a name, or taking "has no quorum options" for a protocol.
    private static final Pattern BRANCH =
            Pattern.compile(
                    "(?:equals(?:IgnoreCase)?\\(\\s*|case )"
                            + NAME
                            + "|"
                            + NAME
                            + "\\s*\\.equals"
                            + "|\\.quorum\\(\\)\\s*\\.is(?:Empty|Present)\\(");

    /// They define the policies that the first release had.
    private static final List<String> EXEMPT =
            List.of(
                    "RaftRules.java",
                    "QuorumRules.java",
                    "TablePolicy.java",
                    "TablePolicyCodec.java");

    @Test
    void nothingBranchesOnAProtocol() throws IOException {
        assertThat(filesWith(BRANCH, "database", "frontends", "apps", "testing")).isEmpty();
    }

    /// Tools and examples may choose a protocol for their own tables.
    @Test
    void theDatabaseAndItsFrontendsNameNoProtocol() throws IOException {
        assertThat(filesWith(Pattern.compile(NAME), "database", "frontends", "apps/server"))
                .isEmpty();
    }

    @Test
    void aBranchIsDetected() {
        assertThat(
                        List.of(
                                "name.equals(\"raft\")",
                                "case \"quorum\" ->",
                                "policy.quorum()\n.isEmpty()"))
                .allMatch(BRANCH.asPredicate());
    }

    private static List<Path> filesWith(Pattern pattern, String... folders) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String folder : folders)
            try (Stream<Path> files = Files.walk(ROOT.resolve(folder))) {
                for (Path file : files.filter(ProtocolNamesTest::isChecked).toList()) {
                    String text = Files.readString(file);
                    if (mayMatch(text) && pattern.matcher(text).find()) found.add(file);
                }
            }
        return found;
    }

    /// Much faster than the patterns.
    private static boolean mayMatch(String text) {
        return text.contains(".quorum()")
                || Protocols.names().stream().anyMatch(name -> text.contains(name + '"'));
    }

    private static boolean isChecked(Path file) {
        String path = file.toString();
        return path.endsWith(".java")
                && path.contains("/src/main/")
                && !file.startsWith(ROOT.resolve("database/replication"))
                && !EXEMPT.contains(file.getFileName().toString());
    }
}
