package io.capstan.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MigratePostgresCommandTest {
    /// Without `--to` the command cannot connect, whatever it makes of the URL.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "postgresql://ann:s3cret@127.0.0.1/shop",
                "postgresql://ann:a/s3cret@127.0.0.1/shop",
                "postgresql://127.0.0.1/shop?password=s3cret",
                "postgresql://127.0.0.1/shop?pwd=s3cret",
                "ann:s3cret@127.0.0.1"
            })
    void aPasswordInTheUrlIsRefusedAndNotRepeated(String url) {
        assertThat(usageError(url)).contains("--from").doesNotContain("s3cret");
    }

    @Test
    void aUserWithAnAtSignIsNoPassword() {
        assertThat(usageError("postgresql://127.0.0.1:1/shop?user=ann@office"))
                .contains("--to is missing");
    }

    private static String usageError(String url) {
        var printed = new StringWriter();
        var out = new PrintWriter(printed, true);
        assertThat(Capstan.run(new Terminal(out, out, false), "migrate", "postgres", "--from", url))
                .isEqualTo(ExitCode.USAGE);
        return printed.toString();
    }
}
