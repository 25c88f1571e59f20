package io.capstan.cli.debug;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.json.JsonObject;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedactionTest {
    private static String json(String text) {
        return text.replace('`', '"');
    }

    @Test
    void aStatusKeepsItsFiguresButNoReasonAndNoUnknownText() {
        assertThat(
                        Redaction.status(
                                json(
                                        "{`name`:`n1`,`stopped`:``,`new`:[`canary`],`replicas`:[{`term`:3,`failure`:`key canary`}]}")))
                .isEqualTo(
                        json(
                                "{`name`:`n1`,`stopped`:``,`new`:[`(left out)`],`replicas`:[{`term`:3,`failure`:`(left out)`}]}"));
    }

    @Test
    void onlyEventsWithoutDataKeepTheirSentences() {
        String page =
                """
                {`lines`: [{`event.name`: `capstan.leader.elected`, `body`: `n1 became leader`},
                  {`event.name`: `capstan.replica.stopped`, `body`: `key canary`, `shard`: `s4`},
                  {`body`: `the loop capstan-n1-4-1 has been busy for over 1000 ms, in A.java:-2 < Host.java:7`},
                  {`logger`: `capstan.sql`, `body`: `statement: SELECT 'canary'`}]}
                """;

        assertThat(Redaction.log(json(page)))
                .contains("became leader", "Host.java:7", "replica.stopped", "s4", "capstan.sql")
                .doesNotContain("canary");
    }

    @Test
    void theJournalsLinesKeepTheirTimesAndFrames() {
        String prefix = "Dec 30 02:10:11 db-1 capstan[812]: ";
        String frame = "        at io.capstan.node.Host.turn(Host.java:7)";
        assertThat(Redaction.outputLine(prefix + frame)).contains(frame);
        assertThat(Redaction.outputLine(prefix + "02:10:11.042 ERROR n1  canary"))
                .contains("02:10:11.042 ERROR (left out)");
    }

    @Test
    void aStackTraceKeepsItsTypesAndFrames() {
        var stack = new StringWriter();
        new IllegalStateException("canary\n\tat canary", new IOException("canary"))
                .printStackTrace(new PrintWriter(stack));
        String asJson =
                new JsonObject().put("severity_text", "ERROR").put("error.stack", stack).toString();

        for (String output : List.of(stack.toString(), asJson))
            assertThat(
                            output.lines()
                                    .flatMap(line -> Redaction.outputLine(line).stream())
                                    .toList()
                                    .toString())
                    .contains("Caused by: java.io.IOException", "RedactionTest.java")
                    .doesNotContain("canary");
    }
}
