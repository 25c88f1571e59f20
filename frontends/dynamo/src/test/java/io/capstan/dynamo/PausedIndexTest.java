package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.sim.fault.FaultKind;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PausedIndexTest {
    private final SimulatedDynamo dynamo = new SimulatedDynamo(3);

    @Test
    void anInterruptedDeletionEndsWhileTheTablesIndexJobIsPaused() {
        var cluster = dynamo.cluster;
        var catalog = cluster.world().node(1).host().knowledge().catalog();
        dynamo.create("items", "", "");
        dynamo.call(
                "UpdateTable",
                "{'TableName':'items','AttributeDefinitions':[{'AttributeName':'g','AttributeType':'N'}],'GlobalSecondaryIndexUpdates':[{'Create':"
                        + "{'IndexName':'byG','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}}]}");
        cluster.runUntil(() -> !Jobs.ofKind(catalog, "index").isEmpty());
        var pause =
                new ControlJob(
                        Jobs.ofKind(catalog, "index").getFirst().id(), ControlJob.Action.PAUSE);
        cluster.await(cluster.gateways().node(1).cluster().administer(pause));

        dynamo.place = 2;
        dynamo.start("DeleteTable", "{'TableName':'items'}");
        cluster.runUntil(() -> IntStream.of(1, 2, 3).anyMatch(this::lacksStorage));
        cluster.world().node(2).crash(FaultKind.CRASH, 0, Duration.ofSeconds(1).toNanos());
        cluster.runFor(Duration.ofSeconds(15));

        dynamo.place = 1;
        assertThat(dynamo.call("ListTables", "{}").list("TableNames")).isEmpty();
        assertThat(dynamo.error("DescribeTable", "{'TableName':'items'}"))
                .startsWith("ResourceNotFound");
    }

    private boolean lacksStorage(int place) {
        return dynamo.cluster.gateways().node(place).view().table("dynamodb.items").isEmpty();
    }
}
