package io.capstan.gatewaysim.dynamo;

import io.capstan.json.Json;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/// The requests of the workload, as JSON with single quotes.
///
/// An item has the keys `p` and `s`. A list item has the list `l` and its length `n`, and its last
/// number in `g`, so that a wrong entry of the index stays. A short-lived item expires at `t`. The
/// local index orders by `n`, and the global one by `g`.
final class ItemRequests {
    static final String TABLE = "items";
    static final String LOCAL_INDEX = "byLength";
    static final String GLOBAL_INDEX = "byGroup";

    private static final String IN_TABLE = "'TableName':'" + TABLE + "'";
    private static final String GROUP = "{'AttributeName':'g','AttributeType':'N'}";
    private static final String ALL = "'Projection':{'ProjectionType':'ALL'}";
    private static final String BY_GROUP =
            "{'IndexName':'"
                    + GLOBAL_INDEX
                    + "','KeySchema':[{'AttributeName':'g','KeyType':'HASH'}],"
                    + ALL
                    + "}";

    static final String DESCRIBE = "{" + IN_TABLE + "}";
    static final String ADD_INDEX =
            "{"
                    + IN_TABLE
                    + ",'AttributeDefinitions':["
                    + GROUP
                    + "],'GlobalSecondaryIndexUpdates':[{'Create':"
                    + BY_GROUP
                    + "}]}";
    static final String ENABLE_EXPIRY =
            "{" + IN_TABLE + ",'TimeToLiveSpecification':{'AttributeName':'t','Enabled':true}}";

    private ItemRequests() {}

    static String createTable(int slots, boolean withGlobalIndex) {
        return "{"
                + IN_TABLE
                + ",'BillingMode':'PAY_PER_REQUEST','KeySchema':"
                + keySchema("s")
                + ",'AttributeDefinitions':[{'AttributeName':'p','AttributeType':'S'},{'AttributeName':'s','AttributeType':'N'},"
                + "{'AttributeName':'n','AttributeType':'N'}"
                + (withGlobalIndex ? "," + GROUP + "],'GlobalSecondaryIndexes':[" + BY_GROUP : "")
                + "],'LocalSecondaryIndexes':[{'IndexName':'"
                + LOCAL_INDEX
                + "','KeySchema':"
                + keySchema("n")
                + ","
                + ALL
                + "}],'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'NEW_AND_OLD_IMAGES'},"
                + "'Tags':[{'Key':'capstan:slots','Value':'"
                + slots
                + "'}]}";
    }

    private static String keySchema(String sortKey) {
        return "[{'AttributeName':'p','KeyType':'HASH'},{'AttributeName':'"
                + sortKey
                + "','KeyType':'RANGE'}]";
    }

    static String number(long value) {
        return "{'N':'" + value + "'}";
    }

    /// The members that name an item.
    static String item(String partition, long sortKey) {
        return IN_TABLE + ",'Key':{'p':{'S':'" + partition + "'},'s':" + number(sortKey) + "}";
    }

    /// The members of an update that appends to a list, if that has the expected length.
    static String append(String item, long number, OptionalLong expectedLength) {
        String condition =
                expectedLength.isEmpty()
                        ? ""
                        : ",'ConditionExpression':'"
                                + (expectedLength.getAsLong() == 0
                                        ? "attribute_not_exists(n)"
                                        : "n = :n")
                                + "'";
        return item
                + condition
                + ",'UpdateExpression':'SET l = list_append(if_not_exists(l, :none), :new), g = :g ADD n :one',"
                + "'ExpressionAttributeValues':{':none':{'L':[]},':new':{'L':["
                + number(number)
                + "]},':one':"
                + number(1)
                + ",':g':"
                + number(number)
                + (expectedLength.orElse(0) == 0
                        ? ""
                        : ",':n':" + number(expectedLength.getAsLong()))
                + "}";
    }

    static String expire(String item, long atSeconds) {
        return "{"
                + item
                + ",'UpdateExpression':'SET t = :t, g = :g','ExpressionAttributeValues':{':t':"
                + number(atSeconds)
                + ",':g':"
                + number(atSeconds)
                + "}}";
    }

    /// Of the table if `index` is empty. `start` is the last key of the page before.
    static String scan(String index, @Nullable Json start) {
        return "{"
                + IN_TABLE
                + ",'Limit':7"
                + (index.isEmpty() ? "" : ",'IndexName':'" + index + "'")
                + (index.equals(GLOBAL_INDEX) ? "" : ",'ConsistentRead':true")
                + (start == null ? "" : ",'ExclusiveStartKey':" + Reply.print(start))
                + "}";
    }

    /// Identifies an item, or its `Keys` in a stream.
    static String nameOf(@Nullable Json item) {
        return Reply.text(item, "p", "S") + "/" + Reply.text(item, "s", "N");
    }
}
