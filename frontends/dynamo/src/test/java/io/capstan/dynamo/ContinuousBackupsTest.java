package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.BackupSchedule;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.trace.TraceContext;
import io.capstan.serving.GatewayNode;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ContinuousBackupsTest {
    private static final String UPDATE = "UpdateContinuousBackups";

    private final SimulatedDynamo dynamo = new SimulatedDynamo(1);

    private static String enabled(String value) {
        return "{'TableName':'orders','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':"
                + value
                + "}}";
    }

    private String recovery() {
        return SimulatedDynamo.text(
                dynamo.call("DescribeContinuousBackups", "{'TableName':'orders'}")
                        .structure("ContinuousBackupsDescription")
                        .structure("PointInTimeRecoveryDescription")
                        .json());
    }

    private void storeSchedule(boolean isContinuous) {
        GatewayNode node = dynamo.cluster.gateways().node(1);
        Duration week = Duration.ofDays(7);
        var schedule =
                new BackupSchedule(
                        "/b", week, Duration.ZERO, week, isContinuous, week, false, 0, 0);
        var job =
                new StandingJob(
                        "backup",
                        "main",
                        1,
                        "root",
                        BackupSchedule.CODEC.encode(schedule),
                        Bytes.EMPTY,
                        1,
                        new StandingJob.Checkpoint(
                                Bytes.EMPTY, node.view().time(), StandingJob.Hold.NONE),
                        JobNote.of(""),
                        StandingJob.Growth.NONE);
        dynamo.cluster.await(
                node.cluster()
                        .submit(
                                new ClientRequest(
                                        TableId.SYSTEM,
                                        ShardId.NONE,
                                        List.of(Consistency.LINEARIZABLE),
                                        Requests.put(job.key(), StandingJob.CODEC.encode(job)),
                                        TraceContext.NONE,
                                        Duration.ofSeconds(5))));
        dynamo.cluster.runFor(Duration.ofSeconds(1));
    }

    @Test
    void theSwitchIsOnOnlyWhileAContinuousBackupCoversTheTable() {
        dynamo.create("orders", "", "");
        assertThat(dynamo.error(UPDATE, enabled("true")))
                .startsWith("ContinuousBackupsUnavailableException");
        storeSchedule(true);
        assertThat(dynamo.error(UPDATE, enabled("true,'RecoveryPeriodInDays':8")))
                .endsWith("alter main --keep 8d");
        dynamo.call(UPDATE, enabled("true"));
        assertThat(recovery()).contains("ENABLED", ":7,", "LatestRestorableDateTime");
        storeSchedule(false);
        assertThat(recovery()).contains("DISABLED");
        storeSchedule(true);
        dynamo.call(UPDATE, enabled("false"));
        assertThat(recovery()).contains("DISABLED");
    }
}
