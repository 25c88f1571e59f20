package io.capstan.acceptance.live;

import io.capstan.acceptance.process.RunningCommand;
import io.capstan.cli.common.ExitCode;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `capstan verify` on tables of the further replication protocols. The folder of a run that fails
/// is kept.
final class VerifyProtocolsIT extends LiveFixture {
    private static final int SECONDS = scaled(25, 60);

    private RunningCommand verify(String policyAndOptions, Path work) {
        return offline.with("--duration", SECONDS + "s", "--work", work.resolve("run"))
                .command("verify --table-policy " + policyAndOptions)
                .spawn();
    }

    @ParameterizedTest
    @ValueSource(strings = {"paxos", "primary_backup,ack=sync", "primary_backup,ack=async", "pbft"})
    void aHistoryIsValidAtTheLevelOfItsTable(
            String replication, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path work) {
        verify("replication=" + replication + " --faults all", work)
                .succeeds()
                .containsPattern("(?m)^valid: ");
    }

    /// A primary that does not wait loses writes only if it is replaced just after it has
    /// acknowledged them, and random faults may never do that.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "primary_backup,ack=async --faults partition --leader-for 4s",
                "multi_primary,conflict=lww,consistency=causal --faults all"
            })
    void aCausalTableViolatesLinearizability(
            String replication, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path work) {
        verify("replication=" + replication + " --claim linearizable", work)
                .endsWith(ExitCode.FAILED)
                .containsPattern("(?m)^violated: linearizability")
                .contains("own level, causal, the run is valid");
    }

    @Test
    void theTourOfAllProtocolsReachesItsEnd() {
        offline.command("tour --all").spawn().succeeds().contains("is back");
    }
}
