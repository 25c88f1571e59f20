package io.capstan.acceptance.verify;

import static io.capstan.acceptance.Retries.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.CommandResult;
import io.capstan.acceptance.process.ProcessCluster;
import io.capstan.acceptance.process.ProcessTest;
import io.capstan.cli.common.ExitCode;
import io.capstan.server.port.SystemClock;
import io.capstan.verify.live.NodeProcess;
import io.capstan.verify.live.host.ChildProcesses;
import io.capstan.verify.live.host.Host;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `capstan verify --hosts`, and the hosts beneath it.
@ProcessTest
class VerifyOnHostsIT {
    private static final String ONE_NODE =
            "verify --hosts --nodes 1 --clients 1 --faults power-cut --duration 2s";

    @BeforeEach
    void needsRoot() {
        ProcessCluster.requireHosts();
    }

    @Test
    void aPowerCutLosesWhatWasNotSynced(ProcessCluster cluster) throws IOException {
        Host host = cluster.useHosts().host(1);
        Path file = host.files().resolve("file");
        Files.writeString(file, "synced", StandardOpenOption.CREATE, StandardOpenOption.SYNC);
        Files.writeString(file, " and cached", StandardOpenOption.APPEND);

        host.failDisk();
        host.remount();

        assertThat(file).hasContent("synced");
        Path relative = Path.of("").toAbsolutePath().relativize(cluster.node(1).data());
        assertThat(host.shell("cat '" + relative + "/file'")).isEqualTo("synced\n");
    }

    @Test
    void aSingleNodeKeepsItsTransfersThroughAPowerCut(ProcessCluster cluster) {
        assertThat(cluster.capstan(ONE_NODE.split(" ")).output())
                .contains("valid: ", "power-cut all: without service: n1 ", "none is missing");
    }

    @Test
    void withoutRightsOrProgramsItNamesThemAndCreatesNothing(ProcessCluster cluster) {
        Path work = cluster.folder().resolve("work");
        ProcessBuilder command =
                ProcessCluster.command(List.of("verify", "--hosts", "--work", work.toString()));
        command.command()
                .addAll(
                        0,
                        List.of(
                                "setpriv",
                                "--bounding-set=-sys_admin",
                                "--inh-caps=-sys_admin",
                                "env",
                                "PATH=" + work));
        try (NodeProcess verify = new NodeProcess("verify", cluster.folder())) {
            verify.launch(command);
            assertThat(verify.exitCode()).isEqualTo(ExitCode.UNKNOWN);
            assertThat(verify.log()).contains("root", "nft on the PATH (package nftables)");
        }
        assertThat(work).doesNotExist();
    }

    @Test
    void aKilledRunLeavesNoProcessNoLoopDeviceAndNoFile(ProcessCluster cluster) throws IOException {
        Path temporary = Files.createDirectory(cluster.folder().resolve("tmp"));
        cluster.addJvmOption("-Djava.io.tmpdir=" + temporary);
        List<ProcessHandle> earlier = ProcessHandle.current().descendants().toList();
        NodeProcess verify = cluster.spawn(ONE_NODE.split(" "));
        eventually(() ->
                assertThat(ProcessHandle.current().descendants())
                        .anyMatch(VerifyOnHostsIT::isNode));
        List<ProcessHandle> started =
                ProcessHandle.current()
                        .descendants()
                        .filter(each -> !earlier.contains(each))
                        .toList();
        assertThat(loopDevices()).contains(temporary.toString());

        verify.kill();

        eventually(() -> {
            // A process that has ended has no command, even if nobody has collected its exit code.
            assertThat(started).noneMatch(each -> each.info().command().isPresent());
            assertThat(loopDevices()).doesNotContain(temporary.toString());
            assertThat(temporary).isEmptyDirectory();
        });
    }

    private static boolean isNode(ProcessHandle process) {
        return process.info().commandLine().orElse("").contains(SystemClock.OFFSET);
    }

    private static String loopDevices() {
        StringWriter text = new StringWriter();
        ChildProcesses.run(
                new ProcessBuilder("losetup", "--list"),
                new PrintWriter(text),
                new PrintWriter(text));
        return text.toString();
    }

    /// The two seeds give both forms of each fault. It needs a quiet machine.
    @Tag("deep")
    @ParameterizedTest
    @ValueSource(strings = {"1", "2"})
    void everyNodeWithAMajorityServesUnderEveryFault(String seed, ProcessCluster cluster) {
        assertThat(cluster.capstan("verify", "--hosts", "--seed", seed).output())
                .startsWith("valid: ");
    }

    @Tag("deep")
    @Test
    void aBoundThatNoElectionMeetsIsViolated(ProcessCluster cluster) {
        CommandResult result =
                cluster.capstan(
                        ("verify --hosts --faults drop-node --duration 2s --serve-within 300ms --work "
                                        + cluster.folder())
                                .split(" "));
        assertThat(result.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(result.out()).contains("reached a majority but committed no transfer");
    }
}
