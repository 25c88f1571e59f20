package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.dynamo.store.PolicyTags;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.cluster.ClusterView;
import java.lang.reflect.Proxy;
import java.math.BigInteger;
import java.time.Duration;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// What is left of a table when a recovery has lost its definition or its shard. A dropped table
/// stands for the lost rows.
class RecoveredTablesTest {
    private Bytes recovery = Bytes.EMPTY;

    private final SimulatedDynamo dynamo =
            new SimulatedDynamo(
                    1,
                    node -> {
                        var view =
                                with(
                                        ClusterView.class,
                                        node.view(),
                                        "lastRecovery",
                                        () -> recovery);
                        return new DynamoGateway(with(GatewayNode.class, node, "view", () -> view));
                    });

    private final GatewayNode node = dynamo.cluster.gateways().node(1);

    private static <T> T with(Class<T> type, T real, String replaced, Supplier<Object> answer) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) ->
                                method.getName().equals(replaced)
                                        ? answer.get()
                                        : method.invoke(real, arguments)));
    }

    @BeforeEach
    void createOrders() {
        dynamo.create(
                "orders",
                "",
                ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}"
                        + ",'Tags':[{'Key':'capstan:slots','Value':'1'}]");
        dynamo.put("orders", "a", 1, "");
    }

    private void drop(String table) {
        dynamo.cluster.await(node.cluster().dropTable(node.view().table(table).orElseThrow()));
        dynamo.cluster.runFor(Duration.ofSeconds(1));
    }

    private void endRecovery() {
        recovery = Bytes.ofLong(node.view().time().value());
    }

    @Test
    void aCreationDoesNotDropTheItemsOfALostDefinition() {
        drop("dynamodb-tables");
        endRecovery();

        assertThatThrownBy(() -> dynamo.create("orders", "", ""))
                .hasMessageContaining("capstan table drop dynamodb.orders");
        drop("dynamodb.orders");
        dynamo.create("orders", "", "");
    }

    @Test
    void theStreamOfALostShardRepeatsNoNumber() {
        BigInteger lost = firstNumber();
        drop("dynamodb.orders");
        dynamo.cluster.await(
                node.cluster().ensureTable("dynamodb.orders", PolicyTags.options(new TreeMap<>())));
        endRecovery();
        dynamo.cluster.runFor(Duration.ofSeconds(70));
        dynamo.put("orders", "b", 1, "");

        assertThat(firstNumber()).isGreaterThan(lost);
    }

    private BigInteger firstNumber() {
        String stream =
                "'StreamArn':'"
                        + dynamo.call("DescribeTable", "{'TableName':'orders'}")
                                .structure("Table")
                                .text("LatestStreamArn")
                        + "'";
        String shard =
                dynamo.call("DescribeStream", "{" + stream + "}")
                        .structure("StreamDescription")
                        .structures("Shards")
                        .getFirst()
                        .text("ShardId");
        String iterator =
                dynamo.call(
                                "GetShardIterator",
                                "{"
                                        + stream
                                        + ",'ShardId':'"
                                        + shard
                                        + "','ShardIteratorType':'TRIM_HORIZON'}")
                        .text("ShardIterator");
        String number =
                dynamo.call("GetRecords", "{'ShardIterator':'" + iterator + "'}")
                        .structures("Records")
                        .getFirst()
                        .structure("dynamodb")
                        .text("SequenceNumber");
        return new BigInteger(number);
    }
}
