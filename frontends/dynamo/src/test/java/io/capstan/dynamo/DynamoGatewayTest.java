package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.dynamo.request.Input;
import io.capstan.serving.http.Header;
import io.capstan.sim.gateway.HttpCall;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.junit.jupiter.api.Test;

class DynamoGatewayTest {
    private final SimulatedDynamo dynamo = new SimulatedDynamo(1);

    @Test
    void anAnswerHasTheTimeOfItsNode() {
        HttpCall call = dynamo.cluster.await(dynamo.start("Unknown", "{}"));
        long now = dynamo.cluster.gateways().node(1).loop().wallMillis() / 1000;
        assertThat(
                        ZonedDateTime.parse(
                                        call.field("date").orElseThrow(),
                                        DateTimeFormatter.RFC_1123_DATE_TIME)
                                .toEpochSecond())
                .isBetween(now - 1, now);
    }

    @Test
    void aNodeWithoutSecurityAllowsNoWebPage() {
        List<Header> preflight = List.of(new Header("origin", "https://page.example"));
        HttpCall call =
                dynamo.cluster.await(
                        dynamo.cluster.gateways().http(1, "OPTIONS", "/", preflight).endRequest());
        assertThat(call.status()).isEqualTo(404);
        assertThat(call.field("access-control-allow-origin")).isEmpty();
    }

    @Test
    void aTableThatIsBeingDeletedCanBeDeletedAgain() {
        dynamo.create("twice", "", "");
        String table = "{'TableName':'twice'}";
        HttpCall first = dynamo.start("DeleteTable", table);
        Input second = dynamo.call("DeleteTable", table);
        assertThat(second.structure("TableDescription").text("TableStatus")).isEqualTo("DELETING");
        assertThat(dynamo.cluster.await(first).status()).isEqualTo(200);
        assertThat(dynamo.error("DescribeTable", table)).startsWith("ResourceNotFound");
    }
}
