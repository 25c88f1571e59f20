package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class TablesUnderFaultsTest {
    private static final String TABLE = "{'TableName':'ttt'";

    private final SimulatedDynamo dynamo = new SimulatedDynamo(3);

    @Test
    void aNodeThatIsCutOffReadsAndDescribesAtOnce() {
        dynamo.create("ttt", "", "");
        dynamo.put("ttt", "a", 1, "");
        dynamo.cluster.runFor(Duration.ofSeconds(8));
        dynamo.cluster.isolate(1);
        dynamo.cluster.runFor(Duration.ofSeconds(5));
        // A wrong key makes the node ask for a newer definition.
        dynamo.error("GetItem", TABLE + ",'Key':{'p':{'S':'a'}}}");
        long begunNanos = dynamo.cluster.world().now();
        assertThat(
                        dynamo.call("GetItem", TABLE + ",'Key':{'p':{'S':'a'},'s':{'N':'1'}}}")
                                .has("Item"))
                .isTrue();
        assertThat(dynamo.all("Scan", "'TableName':'ttt'")).hasSize(1);
        dynamo.call("DescribeTable", TABLE + "}");
        assertThat(dynamo.cluster.world().now() - begunNanos).isLessThan(500_000_000);
    }

    @Test
    void aFullDiskTakesTheRemovalOfAnIndexAndAStream() {
        String stream =
                ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}";
        dynamo.create(
                "ttt",
                "",
                stream
                        + ",'GlobalSecondaryIndexes':[{'IndexName':'iii','KeySchema':[{'AttributeName':'s','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}]");
        dynamo.put("ttt", "a", 1, "");
        dynamo.cluster.fillDisks();
        dynamo.call("UpdateTable", TABLE + ",'StreamSpecification':{'StreamEnabled':false}}");
        dynamo.call(
                "UpdateTable",
                TABLE + ",'GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'iii'}}]}");
        dynamo.cluster.runFor(Duration.ofSeconds(20));
        assertThat(SimulatedDynamo.text(dynamo.call("DescribeTable", TABLE + "}").json()))
                .doesNotContain("iii", "UPDATING");
        assertThat(dynamo.error("UpdateTable", TABLE + stream + "}")).startsWith("LimitExceeded");
    }
}
