package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.dynamo.program.DynamoPrograms;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.serving.Gateway;
import io.capstan.serving.GatewayNode;
import io.capstan.serving.http.Header;
import io.capstan.sim.gateway.GatewayCluster;
import io.capstan.sim.gateway.HttpCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// A client of gateways on simulated nodes. Its JSON has `'` for `"`, and a backquote for `'`.
final class SimulatedDynamo {
    private static final List<String> STREAM_OPERATIONS =
            List.of("ListStreams", "DescribeStream", "GetShardIterator", "GetRecords");

    final GatewayCluster cluster;

    /// The node that gets the next requests.
    int place = 1;

    SimulatedDynamo(int nodes) {
        this(nodes, DynamoGateway::new);
    }

    SimulatedDynamo(int nodes, Function<GatewayNode, Gateway> gateways) {
        cluster =
                new GatewayCluster(
                        nodes,
                        GatewayKind.DYNAMODB,
                        gateways,
                        world ->
                                world.runShardProgramsWith(
                                        DynamoPrograms.register(ShardPrograms.BUILT_IN)));
    }

    static Json json(String text) {
        return JsonText.parse(quoted(text));
    }

    private static String quoted(String text) {
        return text.replace('\'', '"').replace('`', '\'');
    }

    HttpCall start(String operation, String request) {
        String service =
                STREAM_OPERATIONS.contains(operation)
                        ? "DynamoDBStreams_20120810."
                        : "DynamoDB_20120810.";
        return cluster.gateways()
                .post(
                        place,
                        "/",
                        List.of(new Header("x-amz-target", service + operation)),
                        Bytes.utf8(quoted(request)));
    }

    /// The answer, or the error.
    Input send(String operation, String request) {
        return new Input(
                (Json.Obj) JsonText.parse(cluster.await(start(operation, request)).body()));
    }

    Input call(String operation, String request) {
        Input answer = send(operation, request);
        assertThat(answer.has("__type")).as(() -> operation + ": " + text(answer.json())).isFalse();
        return answer;
    }

    /// The error's type, a space and its message.
    String error(String operation, String request) {
        Input answer = send(operation, request);
        return answer.text("__type", "#no error").split("#", 2)[1]
                + " "
                + answer.text("message", answer.text("Message", ""));
    }

    /// A table with the string `p` and the number `s` as its key; `more` are further parameters.
    void create(String table, String moreAttributes, String more) {
        call(
                "CreateTable",
                "{'TableName':'"
                        + table
                        + "','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'s','KeyType':'RANGE'}],"
                        + "'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'}"
                        + moreAttributes
                        + "]"
                        + more
                        + "}");
    }

    void put(String table, String partition, long sort, String more) {
        call(
                "PutItem",
                "{'TableName':'"
                        + table
                        + "','Item':{'p':{'S':'"
                        + partition
                        + "'},'s':{'N':'"
                        + sort
                        + "'}"
                        + more
                        + "}}");
    }

    /// The pages of a query or scan with these parameters.
    List<List<Item>> pages(String operation, String parameters) {
        List<List<Item>> pages = new ArrayList<>();
        for (String start = ""; ; ) {
            Input page = call(operation, "{" + parameters + start + "}");
            pages.add(page.list("Items").stream().map(ValueJson::item).toList());
            if (!page.has("LastEvaluatedKey")) return pages;
            start = ",'ExclusiveStartKey':" + text(page.require("LastEvaluatedKey"));
        }
    }

    List<Item> all(String operation, String parameters) {
        return pages(operation, parameters).stream().flatMap(List::stream).toList();
    }

    static String text(Json json) {
        return JsonText.print(json).utf8();
    }
}
