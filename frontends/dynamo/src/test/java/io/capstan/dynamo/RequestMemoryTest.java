package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.kernel.memory.MemoryAccount;
import io.capstan.kernel.memory.NodeMemory;
import java.util.List;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final String LIST = ",'l':{'L':[" + "{'S':''},".repeat(1999) + "{'S':''}]}";
    private static final String KEY = "{'TableName':'lists','Key':{'p':{'S':'a'},'s':{'N':'1'}}}";

    @Test
    void withLittleMemoryPagesGetShorterAndThenLargeRequestsAreThrottled() {
        var dynamo = new SimulatedDynamo(1);
        dynamo.create("lists", "", "");
        for (int sort = 1; sort <= 3; sort++) dynamo.put("lists", "a", sort, LIST);
        NodeMemory memory = dynamo.cluster.gateways().node(1).memory();
        try (MemoryAccount others = memory.openAccount()) {
            others.take(memory.limitBytes() - (6 << 20));
            assertThat(dynamo.pages("Scan", "'TableName':'lists'"))
                    .extracting(List::size)
                    .containsExactly(1, 1, 1);
            others.take(5 << 20);
            assertThat(
                            List.of(
                                    dynamo.error("GetItem", KEY),
                                    dynamo.error(
                                            "TransactGetItems",
                                            "{'TransactItems':[{'Get':" + KEY + "}]}"),
                                    dynamo.error(
                                            "PutItem",
                                            "{'TableName':'lists','Item':{'p':{'S':'b'}"
                                                    + LIST
                                                    + "}}")))
                    .allMatch(error -> error.startsWith("ThrottlingException"));
            dynamo.put("lists", "small", 1, "");
        }
        assertThat(memory.usedBytes()).isZero();
    }
}
