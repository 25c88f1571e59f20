package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueJson;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class PagingTest {
    private static final String OF_BIG =
            "'TableName':'big','KeyConditionExpression':'p = :p','ExpressionAttributeValues':{':p':{'S':'a'}}";

    private static SimulatedDynamo dynamo;

    @BeforeAll
    static void fill() {
        dynamo = new SimulatedDynamo(1);
        dynamo.create("small", "", "");
        for (int i = 0; i < 60; i++) dynamo.put("small", "p" + i % 20, i, "");
        dynamo.create("big", "", "");
    }

    @Test
    void theSegmentsOfAScanHaveEveryItemOnce() {
        List<Item> items = new ArrayList<>();
        for (int segment = 0; segment < 7; segment++)
            items.addAll(
                    dynamo.all(
                            "Scan",
                            "'TableName':'small','Limit':4,'TotalSegments':7,'Segment':"
                                    + segment));
        assertThat(items)
                .hasSize(60)
                .doesNotHaveDuplicates()
                .isEqualTo(dynamo.all("Scan", "'TableName':'small'"));
    }

    @Test
    void aStatementGoesOnFromItsToken() {
        String select =
                "'Statement':'SELECT s FROM small WHERE p IN [`p1`, `p2`] ORDER BY p DESC, s DESC','Limit':2";
        List<Value> found = new ArrayList<>();
        for (Input page = dynamo.call("ExecuteStatement", "{" + select + "}");
                page.has("NextToken"); ) {
            page.list("Items").forEach(item -> found.add(ValueJson.item(item).get("s")));
            page =
                    dynamo.call(
                            "ExecuteStatement",
                            "{" + select + ",'NextToken':'" + page.text("NextToken") + "'}");
        }
        assertThat(found)
                .isEqualTo(Stream.of(42, 22, 2, 41, 21, 1).map(Value.Decimal::of).toList());
    }

    @Test
    void aPageEndsWithTheItemThatReachesOneMegabyte() {
        for (int i = 1; i <= 4; i++) dynamo.put("big", "a", i, filler(Item.MAX_BYTES - 6));
        assertThat(dynamo.pages("Query", OF_BIG + ",'ProjectionExpression':'s'"))
                .extracting(List::size)
                .containsExactly(3, 1);
    }

    @Test
    void anItemThatALocalIndexFetchesCountsFourKilobytes() {
        dynamo.create(
                "fetched",
                ",{'AttributeName':'l','AttributeType':'N'}",
                ",'LocalSecondaryIndexes':[{'IndexName':'byL','KeySchema':[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'l','KeyType':'RANGE'}],'Projection':{'ProjectionType':'KEYS_ONLY'}}]");
        for (int i = 0; i < 260; i++) dynamo.put("fetched", "a", i, ",'l':{'N':'1'}");
        assertThat(
                        dynamo.pages(
                                "Scan",
                                "'TableName':'fetched','IndexName':'byL','Select':'ALL_ATTRIBUTES'"))
                .extracting(List::size)
                .containsExactly(256, 4);
    }

    @Test
    void aBatchReturns52ItemsOf300Kilobytes() {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < 55; i++) {
            dynamo.put("big", "d", i, filler(300 << 10));
            keys.add("{'p':{'S':'d'},'s':{'N':'" + i + "'}}");
        }
        Input answer =
                dynamo.call("BatchGetItem", "{'RequestItems':{'big':{'Keys':" + keys + "}}}");
        assertThat(answer.structure("Responses").list("big").size()).isEqualTo(52);
        assertThat(answer.structure("UnprocessedKeys").structure("big").list("Keys")).hasSize(3);
    }

    @Test
    void anItemHasAtMost400Kilobytes() {
        String key = "'p':{'S':'b'},'s':{'N':'1'}";
        assertThat(
                        dynamo.error(
                                "PutItem",
                                "{'TableName':'big','Item':{"
                                        + key
                                        + filler(Item.MAX_BYTES - 5)
                                        + "}}"))
                .contains("Item size has exceeded");
        dynamo.put("big", "b", 1, filler(Item.MAX_BYTES - 6));
        assertThat(
                        dynamo.error(
                                "UpdateItem",
                                "{'TableName':'big','Key':{"
                                        + key
                                        + "},'UpdateExpression':'SET w = s'}"))
                .contains("Item size to update has exceeded");
    }

    @Test
    void aDocumentHasAtMost32Levels() {
        dynamo.put("big", "c", 1, nested(31));
        for (int levels : List.of(32, 5000))
            assertThat(
                            dynamo.error(
                                    "PutItem",
                                    "{'TableName':'big','Item':{'p':{'S':'c'},'s':{'N':'1'}"
                                            + nested(levels)
                                            + "}}"))
                    .contains("Nesting Levels");
    }

    private static String filler(int bytes) {
        return ",'v':{'S':'" + "x".repeat(bytes) + "'}";
    }

    private static String nested(int lists) {
        return ",'v':" + "{'L':[".repeat(lists) + "{'N':'1'}" + "]}".repeat(lists);
    }

    @Test
    void theChangesOfALargeTransactionReachTheStreamInParts() {
        dynamo.create(
                "streamed",
                "",
                ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}");
        List<String> updates = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            dynamo.put("streamed", "a", i, filler(399_000));
            updates.add(
                    "{'Statement':'UPDATE streamed SET n = ? WHERE p = `a` AND s = " + i + "'}");
        }
        for (String value : List.of("1", "2"))
            dynamo.call(
                    "ExecuteTransaction",
                    "{'TransactStatements':" + updates.toString().replace("?", value) + "}");
    }
}
