package io.capstan.cli.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckCommandTest {
    private static final String WRITE_ONE =
            """
            {:process 0, :type :invoke, :f :write, :value 1}
            {:process 0, :type :ok, :f :write, :value 1}
            """;

    private static final String WRITE_SKEW =
            """
            {:process 0 :type :ok :value [[:r "<script>" nil] [:w 2 1]]}
            {:process 1 :type :ok :value [[:r 2 nil] [:w "<script>" 1]]}
            """;

    @TempDir Path folder;
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void aLinearizableHistoryEndsWithZero() throws IOException {
        assertThat(check(WRITE_ONE + read(1), "--workload", "register")).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).startsWith("valid: 2 operations");
    }

    @Test
    void aViolationEndsWithOneAndSaysWhy() throws IOException {
        assertThat(check(WRITE_ONE + read(2), "--workload", "cas-register")).isEqualTo(1);
        assertThat(out.toString()).startsWith("violated: ").contains("read 2");
    }

    @Test
    void aCounterExampleNamesTheLinesOfItsFile() throws IOException {
        check("; a comment\n" + WRITE_ONE + read(2), "--workload", "register");
        assertThat(out.toString()).contains("read 2  (2..3; lines 4 and 5)");
    }

    @Test
    void anEmptyHistoryIsUnknownAndSaysThatItIsEmpty() throws IOException {
        assertThat(check("", "--workload", "kv")).isEqualTo(ExitCode.UNKNOWN);
        assertThat(out.toString()).startsWith("unknown: the history has no operations");
    }

    @Test
    void theReportDrawsTheCycleAndKeepsKeysAsText() throws IOException {
        Path page = folder.resolve("page.html");
        assertThat(
                        check(
                                WRITE_SKEW,
                                "--workload",
                                "rw-register",
                                "--report",
                                page.toString(),
                                "--json"))
                .isEqualTo(ExitCode.FAILED);
        assertThat(out.toString()).contains("\"anomalyTypes\":[\"G2-item\"]");
        assertThat(page).content().contains("<svg", "&#60;script&#62;").doesNotContain("<script");
    }

    @Test
    void aReportThatCannotBeWrittenIsAnError() throws IOException {
        assertThat(check(WRITE_ONE, "--workload", "register", "--report", folder.toString()))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("cannot write");
    }

    @Test
    void anOptionThatTransactionsDoNotHaveIsRefused() throws IOException {
        for (String option : List.of("--total=1", "--staleness=1s", "--isolation=cc")) {
            assertThat(check(WRITE_SKEW, "--workload", "rw-register", option))
                    .isEqualTo(ExitCode.USAGE);
        }
    }

    @Test
    void withAppendsAnAbsentKeyIsEmpty() throws IOException {
        String history =
                """
                {:process 0 :type :invoke :f :append :value [1 7]}
                {:process 1 :type :invoke :f :get :value [2 nil]}
                {:process 1 :type :ok :f :get :value [2 []]}
                {:process 1 :type :invoke :f :get :value [1 nil]}
                {:process 1 :type :ok :f :get :value [1 [7]]}
                """;
        assertThat(check(history, "--workload", "kv")).isEqualTo(ExitCode.OK);
    }

    @Test
    void theInitialValueIsNilUnlessGiven() throws IOException {
        assertThat(check(read(7), "--workload", "register")).isEqualTo(1);
        assertThat(check(read(7), "--workload", "register", "--initial", "7")).isZero();
    }

    @Test
    void aHistoryOverTheMemoryLimitIsUnknown() throws IOException {
        String history = (WRITE_ONE + read(1)).repeat(2000);
        assertThat(check(history, "--workload", "register", "--memory", "16k")).isEqualTo(2);
        assertThat(out.toString()).startsWith("unknown: ").contains("16 KiB");
    }

    @Test
    void anExpiredTimeLimitGivesUnknown() throws IOException {
        String history = (WRITE_ONE + read(1)).repeat(50);
        assertThat(check(history, "--workload", "register", "--time-limit", "0")).isEqualTo(2);
        assertThat(out.toString()).startsWith("unknown: ").contains("time limit");
    }

    @Test
    void malformedInputIsRefusedWithItsLine() throws IOException {
        assertThat(check("{:process 0, :type :invoke, :f", "--workload", "register"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("line 1, column ");
        assertThat(check(WRITE_ONE + "\n{:process 0 :type :ok :f :read}", "--workload", "register"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("line 4, column 1").contains("invocation is missing");
    }

    @Test
    void wrongUsageIsRefused() throws IOException {
        assertThat(check(WRITE_ONE, "--workload", "stack")).isEqualTo(ExitCode.USAGE);
        assertThat(check(WRITE_ONE)).isEqualTo(ExitCode.USAGE);
        assertThat(check(WRITE_ONE, "--workload", "kv", "--colour")).isEqualTo(ExitCode.USAGE);
        assertThat(run("check", folder.resolve("none").toString(), "--workload", "kv"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("no such file").contains("register, cas-register, kv");
    }

    @Test
    void theVerdictAsJsonIsOneObject() throws IOException {
        assertThat(check(WRITE_ONE + read(2), "--workload", "register", "--json")).isEqualTo(1);
        assertThat(out.toString())
                .startsWith("{\"verdict\":\"violated\"")
                .contains("\"operation\":\"read 2\"");
    }

    @Test
    void sessionsAreJudgedByTheRequestedGuarantees() throws IOException {
        String history = WRITE_ONE + read(1) + read("nil");
        assertThat(check(history, "--workload", "sessions")).isEqualTo(1);
        assertThat(out.toString())
                .startsWith("violated: the register breaks monotonic reads")
                .contains("process 1 read nil");
        assertThat(check(history, "--workload", "sessions", "--guarantee", "read-your-writes"))
                .isZero();
        assertThat(check(history, "--workload", "sessions", "--guarantee", "causal"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(check(history, "--workload", "kv", "--guarantee", "monotonic_reads"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("read_your_writes, monotonic_reads");
    }

    @Test
    void jsonSessionsWithVersionsGiveAJsonVerdict() throws IOException {
        String history =
                """
                {"process":0,"type":"invoke","f":"put","value":["a",1]}
                {"process":0,"type":"ok","f":"put","value":["a",1],"version":7}
                {"process":0,"type":"invoke","f":"get","value":"a"}
                {"process":0,"type":"ok","f":"get","value":["a",null],"version":6}
                """;
        assertThat(check(history, "--workload", "sessions", "--json")).isEqualTo(1);
        assertThat(out.toString())
                .contains("\"workload\":\"sessions\"", "\"key\":\"\\\"a\\\"\"")
                .contains("\"figures\":{\"sessions\":1,\"keys-with-versions\":1");
    }

    @Test
    void causalHistoriesAreJudgedByTheRequestedModel() throws IOException {
        String history = written(0, 1) + written(1, 2) + found(0, "2") + found(1, "1");
        assertThat(check(history, "--workload", "causal")).isZero();
        assertThat(check(history, "--workload", "causal", "--guarantee", "cm")).isZero();
        assertThat(check(history, "--workload", "causal", "--guarantee", "ccv")).isEqualTo(1);
        assertThat(out.toString()).contains("is not causally convergent");
        assertThat(check(history, "--workload", "causal", "--guarantee", "cc,cm"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(check(written(0, 1) + written(1, 1), "--workload", "causal"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("only one model").contains("value 1 is written twice");
    }

    @Test
    void staleReadsAreJudgedByTheBound() throws IOException {
        String timed =
                """
                {:process 0, :type :invoke, :f :write, :value 1, :time 0}
                {:process 0, :type :ok, :f :write, :value 1, :time 1000}
                {:process 1, :type :invoke, :f :read, :time 2000001000}
                {:process 1, :type :ok, :f :read, :value nil, :time 2000002000}
                """;
        assertThat(check(timed, "--workload", "bounded", "--staleness", "2s")).isZero();
        assertThat(check(timed, "--workload", "bounded", "--staleness", "1s")).isEqualTo(1);
        String[] allowed = {
            "--workload", "bounded", "--staleness", "1s", "--clock-error", "1000ms"
        };
        assertThat(check(timed, allowed)).isZero();
        assertThat(check(WRITE_ONE, "--workload", "bounded", "--staleness", "1s"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(check(timed, "--workload", "bounded")).isEqualTo(ExitCode.USAGE);
        assertThat(check(timed, "--workload", "kv", "--staleness", "1s")).isEqualTo(ExitCode.USAGE);
        assertThat(check(timed, "--workload", "set", "--clock-error", "1s"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(check(timed, "--workload", "bounded", "--staleness", "soon"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString())
                .contains("has no :time", "needs --staleness", "--staleness applies only")
                .contains("--clock-error applies only", "--staleness: 'soon' is not a duration");
    }

    @Test
    void jsonSetsReportTheirCounts() throws IOException {
        String history =
                """
                [{"process":0,"type":"invoke","f":"add","value":3},
                 {"process":0,"type":"ok","f":"add","value":3},
                 {"process":1,"type":"invoke","f":"read","value":null},
                 {"process":1,"type":"ok","f":"read","value":[]}]
                """;
        assertThat(check(history, "--workload", "set", "--json")).isEqualTo(1);
        assertThat(check(history, "--workload", "set-full", "--json")).isEqualTo(1);
        assertThat(out.toString())
                .contains("\"lost-count\":1,\"lost\":[3]", "\"operation\":\"add 3\"");
        assertThat(check(history.replace("[]", "null"), "--workload", "set"))
                .isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("must be a collection such as #{1 2} or [1 2]");
    }

    @Test
    void aNonNumericVersionIsRefused() throws IOException {
        String history = WRITE_ONE.replace("ok, :f", "ok, :version :new, :f");
        assertThat(check(history, "--workload", "sessions")).isEqualTo(ExitCode.USAGE);
        assertThat(err.toString()).contains("line 2", ":version is :new");
    }

    private static String written(int process, int value) {
        return WRITE_ONE
                .replace(":process 0", ":process " + process)
                .replace(":value 1", ":value " + value);
    }

    private static String found(int process, String value) {
        return read(value).replace(":process 1", ":process " + process);
    }

    private static String read(int value) {
        return read(Integer.toString(value));
    }

    private static String read(String value) {
        return """
        {:process 1, :type :invoke, :f :read, :value nil}
        {:process 1, :type :ok, :f :read, :value %s}
        """
                .formatted(value);
    }

    private int check(String history, String... options) throws IOException {
        Path file = folder.resolve("history.edn");
        Files.writeString(file, history);
        String[] args = new String[options.length + 2];
        args[0] = "check";
        args[1] = file.toString();
        System.arraycopy(options, 0, args, 2, options.length);
        return run(args);
    }

    private int run(String... args) {
        return Capstan.run(
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false), args);
    }
}
