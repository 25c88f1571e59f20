package io.capstan.acceptance.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.cli.Capstan;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The manual shows what [DamageTable] finds. That runs in a JVM of its own, which can load the
/// library for I/O errors.
@Tag("slow")
@Tag("deep")
class DamageTableIT {
    @ParameterizedTest
    @ValueSource(strings = {"1", "3"})
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void everyCellHealsOrHasAdviceThatWorks(String nodes, @TempDir Path folder) throws Exception {
        ProcessBuilder builder = ProcessCluster.command(List.of(folder.toString(), nodes, ".*"));
        Collections.replaceAll(
                builder.command(), Capstan.class.getName(), DamageTable.class.getName());
        builder.environment().put("LD_PRELOAD", FileDamage.library(folder).toString());
        Path printed = folder.resolve("table.md");
        Process process =
                builder.redirectOutput(printed.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        try {
            assertThat(process.waitFor()).isZero();
        } finally {
            process.destroyForcibly();
        }
        String table = Files.readString(printed);

        assertThat(table).doesNotContain("FAILS");
        assertThat(Files.readString(RepositoryRoot.path().resolve("docs/operate/damage.md")))
                .withFailMessage("docs/operate/damage.md should have this table:%n%s", table)
                .contains(table);
    }
}
