package io.capstan.acceptance.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.RepositoryRoot;
import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import io.capstan.cli.verify.VerifyCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Short runs on three node processes with faults: with correct nodes, and with a mutant.
@Tag("slow")
class VerifyCommandIT {
    @TempDir Path folder;

    private final Path root = RepositoryRoot.path();
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final Terminal terminal =
            new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);

    private int verify(String options, String... more) {
        List<String> args = new ArrayList<>(List.of(options.split(" ")));
        args.addAll(Arrays.asList(more));
        return VerifyCommand.with(terminal, root).execute(args.toArray(String[]::new));
    }

    @Test
    void aCorrectClusterIsValidAndTheReportShowsTheFaults() throws IOException {
        Path page = folder.resolve("out.html");
        Path history = folder.resolve("history.edn");
        int code =
                verify(
                        "--workload register --faults kill,pause,partition --duration 12s --seed 3",
                        "--report",
                        page.toString(),
                        "--history",
                        history.toString());
        assertThat(code).as("%s%n%s", out, err).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).startsWith("valid: ").contains("kill", "partition");
        assertThat(Files.readString(page)).contains("Valid: linearizable held", "--seed 3");
        assertThat(Capstan.run(terminal, "check", history.toString(), "--workload", "kv"))
                .isEqualTo(ExitCode.OK);
    }

    /// On a busy machine too little commits in so short a run, and the verdict is unknown.
    @Test
    void transactionsLeaveAReportAndAValidHistory() throws IOException {
        Path page = folder.resolve("out.html");
        String history = folder.resolve("history.edn").toString();
        int code =
                verify(
                        "--workload list-append --isolation snapshot --nodes 1"
                                + " --faults none --duration 4s",
                        "--work=" + folder.resolve("nodes"),
                        "--report=" + page,
                        "--history=" + history);
        assertThat(code).as("%s%n%s", out, err).isIn(ExitCode.OK, ExitCode.UNKNOWN);
        assertThat(Files.readString(page)).contains("list-append");
        assertThat(
                        Capstan.run(
                                terminal,
                                "check",
                                history,
                                "--workload=list-append",
                                "--isolation=snapshot-isolation"))
                .as("%s", out)
                .isEqualTo(ExitCode.OK);
    }

    /// A paused leader has often committed writes that it has not acknowledged yet, and clients
    /// retry those. This is random, so it may take up to three runs.
    @Tag("deep")
    @Test
    void aMutantThatAppliesRetriesTwiceIsCaught() {
        boolean noticed = false;
        for (int seed = 3; seed < 7 && !noticed; seed++) {
            int code =
                    verify(
                            "--workload register --faults pause --leader-for 1s --duration 15s"
                                    + " --mutant retry-applied-twice --seed "
                                    + seed,
                            "--work",
                            folder.resolve("seed" + seed).toString());
            noticed = code == ExitCode.FAILED;
        }
        assertThat(noticed).as("%s%n%s", out, err).isTrue();
        assertThat(out.toString()).contains("violated: ");
    }

    @Test
    void aSimulatorScenarioRunsOnRealNodes() {
        Path story = root.resolve("testing/scenarios/raft/whole-cluster-loses-power.scenario");
        int code = verify("--scenario", story.toString());
        assertThat(code).as("%s%n%s", out, err).isEqualTo(ExitCode.OK);
        assertThat(out.toString()).endsWith(": matches its transcript\n");
    }
}
