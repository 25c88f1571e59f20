package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.dynamo.value.Value;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.gateway.HttpCall;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ContentionTest {
    private final SimulatedDynamo dynamo = new SimulatedDynamo(3);

    @Test
    void transactionsAndSingleWritesInOneSlotAllFinish() {
        dynamo.create(
                "items",
                "",
                ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'},'Tags':[{'Key':'capstan:slots','Value':'2'}]");
        List<Integer> statuses = new ArrayList<>();
        for (int client = 0; client < 12; client++) {
            String transaction =
                    "{'TransactItems':[{'Update':"
                            + add("a", client % 3)
                            + "},{'Update':"
                            + add("b", client)
                            + "}]}";
            repeat(
                    1 + client % 3,
                    client < 9 ? "TransactWriteItems" : "UpdateItem",
                    client < 9 ? transaction : add("a", client % 3),
                    10,
                    statuses);
        }
        dynamo.cluster.runUntil(() -> statuses.size() == 120);
        assertThat(statuses).containsOnly(200);
        assertThat(dynamo.all("Scan", "'TableName':'items','ConsistentRead':true"))
                .extracting(item -> item.get("n"))
                .filteredOn(Value.Decimal.of(40)::equals)
                .hasSize(3);
    }

    @Test
    void withoutAQuorumNoAnswerBlamesTheRequestAndOldReadsGoOn() {
        dynamo.create("items", "", "");
        dynamo.put("items", "a", 1, "");
        dynamo.call("TransactWriteItems", "{'TransactItems':[{'Update':" + add("a", 1) + "}]}");
        dynamo.cluster.runFor(Duration.ofSeconds(1));
        for (int place : List.of(2, 3))
            dynamo.cluster
                    .world()
                    .node(place)
                    .crash(FaultKind.CRASH, 0, Duration.ofMinutes(5).toNanos());
        String key = "'TableName':'items','Key':{'p':{'S':'a'},'s':{'N':'1'}}";
        List<HttpCall> calls =
                List.of(
                        dynamo.start("UpdateItem", add("a", 1)),
                        dynamo.start(
                                "TransactWriteItems",
                                "{'TransactItems':[{'Update':" + add("a", 2) + "}]}"),
                        dynamo.start("GetItem", "{" + key + ",'ConsistentRead':true}"),
                        dynamo.start("GetItem", "{" + key + "}"));
        assertThat(calls.subList(0, 2))
                .allSatisfy(call -> assertThat(dynamo.cluster.await(call).status()).isIn(500, 503));
        assertThat(calls.subList(2, 4))
                .extracting(call -> dynamo.cluster.await(call).status())
                .containsExactly(503, 200);
    }

    private static String add(String partition, int sort) {
        return "{'TableName':'items','Key':{'p':{'S':'"
                + partition
                + "'},'s':{'N':'"
                + sort
                + "'}},'UpdateExpression':'ADD n :n','ExpressionAttributeValues':{':n':{'N':'1'}}}";
    }

    private void repeat(
            int place, String operation, String request, int times, List<Integer> statuses) {
        dynamo.place = place;
        dynamo.start(operation, request)
                .onOver(call -> {
                    statuses.add(call.status());
                    if (times > 1) repeat(place, operation, request, times - 1, statuses);
                });
    }
}
