package io.capstan.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class ProgressTest {
    private static String shown(boolean terminal) throws InterruptedException {
        StringWriter out = new StringWriter();
        CountDownLatch twice = new CountDownLatch(2);
        ProgressLine progress =
                new ProgressLine(
                        () -> {
                            twice.countDown();
                            return "5 rows";
                        },
                        new PrintWriter(out, true),
                        terminal,
                        Duration.ofMillis(1));
        twice.await();
        progress.close();
        return out.toString();
    }

    @Test
    void aTerminalHasOneLineThatIsRemovedAndALogHasOneEachTime() throws InterruptedException {
        assertThat(shown(true))
                .startsWith("\r5 rows\r5 rows")
                .endsWith("\r      \r")
                .doesNotContain("\n");
        assertThat(shown(false).lines()).hasSizeGreaterThanOrEqualTo(2).containsOnly("5 rows");
    }
}
