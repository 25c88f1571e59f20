package io.capstan.dynamo;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.Catalog;
import io.capstan.dynamo.store.ItemCounts;
import io.capstan.json.Json;
import io.capstan.kernel.program.HistoryEpoch;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Streams, global indexes and time to live, and gateways whose caches are old.
@Tag("slow")
class DerivedRowsTest {
    private static final String ONE_SLOT = ",'Tags':[{'Key':'capstan:slots','Value':'1'}]";
    private static final String STREAM =
            ",'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'}";
    private static final String G = "{'AttributeName':'g','AttributeType':'N'}";
    private static final String BY_G =
            "{'IndexName':'byG','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'Projection':{'ProjectionType':'ALL'}}";
    private static final String KEY = "'TableName':'items','Key':{'p':{'S':'a'},'s':{'N':'1'}}";
    private static final String IN_INDEX = "'TableName':'items','IndexName':'byG'";

    private SimulatedDynamo dynamo = new SimulatedDynamo(1);

    @Test
    void aStreamHasEachChangeOnceAndEndsWhenItIsDisabled() {
        dynamo.create("items", "", STREAM + ONE_SLOT);
        dynamo.put("items", "a", 1, "");
        dynamo.put("items", "a", 1, "");
        dynamo.call(
                "TransactWriteItems",
                "{'TransactItems':[{'Update':{" + KEY + ",'UpdateExpression':'SET v = s'}}]}");
        dynamo.call("DeleteItem", "{" + KEY + "}");
        dynamo.call(
                "UpdateTable",
                "{'TableName':'items','StreamSpecification':{'StreamEnabled':false}}");
        dynamo.put("items", "a", 2, "");
        Input page = records(iterator("'TRIM_HORIZON'"));
        assertThat(events(page)).containsExactly("INSERT", "MODIFY", "REMOVE");
        assertThat(records(page.text("NextShardIterator")).has("NextShardIterator")).isFalse();
        String second =
                "','SequenceNumber':'"
                        + page.structures("Records")
                                .get(1)
                                .structure("dynamodb")
                                .text("SequenceNumber")
                        + "'";
        assertThat(events(records(iterator("'AT_SEQUENCE_NUMBER" + second))))
                .containsExactly("MODIFY", "REMOVE");
        assertThat(events(records(iterator("'AFTER_SEQUENCE_NUMBER" + second))))
                .containsExactly("REMOVE");
    }

    @Test
    void afterARestoreNumbersLeapAndIteratorsExpire() {
        dynamo.create("items", "", STREAM + ONE_SLOT);
        dynamo.put("items", "a", 1, "");
        String before = iterator("'LATEST'");
        dynamo.cluster.runFor(Duration.ofSeconds(1));
        var node = dynamo.cluster.gateways().node(1);
        HybridTime now = HybridTime.ofMillis(node.loop().wallMillis());
        var table = node.view().table("dynamodb.items").orElseThrow().id();
        dynamo.cluster.await(
                node.cluster()
                        .write(
                                table,
                                List.of(),
                                List.of(HistoryEpoch.begin(Bytes.ofLong(0), now))));
        dynamo.put("items", "a", 2, "");

        assertThat(dynamo.error("GetRecords", "{'ShardIterator':'" + before + "'}"))
                .startsWith("ExpiredIterator");
        assertThat(
                        records(iterator("'TRIM_HORIZON'"))
                                .structures("Records")
                                .getLast()
                                .structure("dynamodb")
                                .text("SequenceNumber"))
                .contains(Long.toString(HistoryEpoch.firstNumber(now) + 1));
    }

    @Test
    void aFullDiskTakesTheDeletionOfItemsAndTables() {
        dynamo.create("items", "", STREAM + ONE_SLOT);
        dynamo.put("items", "a", 1, "");
        dynamo.put("items", "a", 2, "");
        dynamo.cluster.world().node(1).devices().disk().fill();
        dynamo.send("UpdateItem", "{" + KEY + ",'UpdateExpression':'SET v = s'}");
        assertThat(dynamo.error("UpdateItem", "{" + KEY + ",'UpdateExpression':'SET w = s'}"))
                .contains("CAP-1106");

        dynamo.call("DeleteItem", "{" + KEY + "}");
        dynamo.call(
                "TransactWriteItems",
                "{'TransactItems':[{'Delete':{" + KEY.replace('1', '2') + "}}]}");
        dynamo.call("DeleteTable", "{'TableName':'items'}");
        dynamo.cluster.runUntil(
                () -> dynamo.cluster.gateways().node(1).view().table("dynamodb.items").isEmpty());
    }

    @Test
    void aRecordMayBeLargerThanARow() {
        dynamo.create("items", "", STREAM + ONE_SLOT);
        String numbers = ",'v':{'L':[" + "{'N':'0'},".repeat(140_000) + "{'N':'0'}]}";
        dynamo.put("items", "a", 1, numbers);
        String latest = iterator("'LATEST'");
        dynamo.call("UpdateItem", "{" + KEY + ",'UpdateExpression':'SET w = s'}");
        Input change = records(latest).structures("Records").getFirst().structure("dynamodb");
        assertThat(change.item("NewImage").itemSize())
                .isEqualTo(change.item("OldImage").itemSize() + 3);
    }

    @Test
    void anExpiredItemLeavesTheTableAndItsIndexAndIsInTheStream() {
        dynamo.create(
                "items", "," + G, STREAM + ONE_SLOT + ",'GlobalSecondaryIndexes':[" + BY_G + "]");
        long now = dynamo.cluster.gateways().node(1).loop().wallMillis() / 1000;
        List<Long> times = List.of(now + 2, now + 2, now + 3600, now * 1000, 1L);
        for (int i = 0; i < times.size(); i++)
            dynamo.put("items", "a", i, ",'g':{'N':'" + times.get(i) + "'}");
        dynamo.call(
                "UpdateTimeToLive",
                "{'TableName':'items','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'g'}}");
        dynamo.put("items", "a", 1, ",'g':{'N':'" + (now + 3600) + "'}");
        String latest = iterator("'LATEST'");
        dynamo.cluster.runFor(Duration.ofSeconds(7));
        assertThat(dynamo.all("Scan", IN_INDEX))
                .hasSize(4)
                .containsExactlyInAnyOrderElementsOf(dynamo.all("Scan", "'TableName':'items'"));
        assertThat(records(latest).structures("Records"))
                .singleElement()
                .satisfies(removal ->
                        assertThat(removal.structure("userIdentity").text("Type"))
                                .isEqualTo("Service"));
    }

    @Test
    void aFullDiskTakesDeletionsAndExpiriesAndTheIndexFollows() {
        dynamo.create(
                "items", "," + G, STREAM + ONE_SLOT + ",'GlobalSecondaryIndexes':[" + BY_G + "]");
        dynamo.call(
                "UpdateTimeToLive",
                "{'TableName':'items','TimeToLiveSpecification':{'Enabled':true,'AttributeName':'g'}}");
        long now = dynamo.cluster.gateways().node(1).loop().wallMillis() / 1000;
        dynamo.put("items", "a", 1, ",'g':{'N':'1'}");
        dynamo.put("items", "a", 2, ",'g':{'N':'" + (now + 3) + "'}");
        dynamo.cluster.world().node(1).devices().disk().fill();
        dynamo.cluster.runFor(Duration.ofMillis(300));
        assertThat(dynamo.error("UpdateItem", "{" + KEY + ",'UpdateExpression':'SET v = s'}"))
                .contains("CAP-1106");
        dynamo.call("DeleteItem", "{" + KEY + ",'ConditionExpression':'attribute_exists(g)'}");
        assertThat(dynamo.all("Scan", IN_INDEX)).hasSize(1);
        dynamo.cluster.runFor(Duration.ofSeconds(7));
        assertThat(dynamo.all("Scan", "'TableName':'items'")).isEmpty();
        assertThat(dynamo.all("Scan", IN_INDEX)).isEmpty();
    }

    @Test
    void anIndexIsFilledWithTheItemsThatFitAndWithWritesOfAnUnawareGateway() {
        dynamo = new SimulatedDynamo(2);
        dynamo.create("items", "", "");
        for (int i = 0; i < 30; i++)
            dynamo.put(
                    "items",
                    "p" + i,
                    i,
                    i < 20 ? ",'g':{'N':'" + i % 3 + "'}" : ",'g':{'S':'text'}");
        dynamo.place = 2;
        dynamo.call(
                "UpdateTable",
                "{'TableName':'items','AttributeDefinitions':["
                        + G
                        + "],'GlobalSecondaryIndexUpdates':[{'Create':"
                        + BY_G
                        + "}]}");
        dynamo.place = 1;
        dynamo.put("items", "late", 0, ",'g':{'N':'1'}");
        dynamo.cluster.runFor(Duration.ofSeconds(3));
        assertThat(dynamo.all("Scan", IN_INDEX + ",'Limit':4")).hasSize(21).doesNotHaveDuplicates();
        dynamo.place = 2;
        dynamo.call(
                "UpdateTable",
                "{'TableName':'items','GlobalSecondaryIndexUpdates':[{'Delete':{'IndexName':'byG'}}]}");
        dynamo.cluster.runFor(Duration.ofSeconds(1));
        dynamo.place = 1;
        assertThat(dynamo.error("Scan", "{" + IN_INDEX + "}"))
                .contains("does not have the specified index");
        assertThat(table().has("GlobalSecondaryIndexes")).isFalse();
    }

    @Test
    void aGatewayNoticesThatATableWasReplacedByOneWithAnotherKey() {
        dynamo = new SimulatedDynamo(2);
        dynamo.create("items", "", "");
        dynamo.put("items", "a", 1, "");
        dynamo.place = 2;
        dynamo.call("DeleteTable", "{'TableName':'items'}");
        dynamo.call(
                "CreateTable",
                "{'TableName':'items','BillingMode':'PAY_PER_REQUEST','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],'AttributeDefinitions':["
                        + G
                        + "]}");
        dynamo.place = 1;
        dynamo.call("PutItem", "{'TableName':'items','Item':{'g':{'N':'1'}}}");
        assertThat(dynamo.all("Scan", "'TableName':'items'")).hasSize(1);
    }

    @Test
    void itemsAreCountedOnceTheLastCountIsOld() {
        dynamo.create("items", "," + G, ",'GlobalSecondaryIndexes':[" + BY_G + "]");
        dynamo.put("items", "a", 1, "");
        dynamo.put("items", "b", 1, ",'g':{'N':'1'}");
        Json.Obj longAgo = new Json.Obj().put("Millis", -Duration.ofDays(1).toMillis());
        new Catalog(dynamo.cluster.gateways().node(1))
                .change(
                        "items",
                        found ->
                                found.map(table -> table.withSetting(ItemCounts.SETTING, longAgo)));
        dynamo.cluster.runFor(Duration.ofSeconds(3));
        assertThat(List.of(table().number("ItemCount", 0), table().number("TableSizeBytes", 0)))
                .containsExactly(2L, 13L);
        assertThat(table().structures("GlobalSecondaryIndexes").getFirst().number("ItemCount", 0))
                .isEqualTo(1);
    }

    private Input table() {
        return dynamo.call("DescribeTable", "{'TableName':'items'}").structure("Table");
    }

    private String iterator(String type) {
        String stream = "'StreamArn':'" + table().text("LatestStreamArn") + "'";
        String shard =
                dynamo.call("DescribeStream", "{" + stream + "}")
                        .structure("StreamDescription")
                        .structures("Shards")
                        .getFirst()
                        .text("ShardId");
        return dynamo.call(
                        "GetShardIterator",
                        "{"
                                + stream
                                + ",'ShardId':'"
                                + shard
                                + "','ShardIteratorType':"
                                + type
                                + "}")
                .text("ShardIterator");
    }

    private Input records(String iterator) {
        return dynamo.call("GetRecords", "{'ShardIterator':'" + iterator + "'}");
    }

    private static List<String> events(Input page) {
        return page.structures("Records").stream().map(record -> record.text("eventName")).toList();
    }
}
