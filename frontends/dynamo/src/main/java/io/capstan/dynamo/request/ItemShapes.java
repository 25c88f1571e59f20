package io.capstan.dynamo.request;

import static io.capstan.dynamo.request.Shape.ANY;
import static io.capstan.dynamo.request.Shape.BOOL;
import static io.capstan.dynamo.request.Shape.TEXT;
import static io.capstan.dynamo.request.Shape.choice;
import static io.capstan.dynamo.request.Shape.list;
import static io.capstan.dynamo.request.Shape.map;
import static io.capstan.dynamo.request.Shape.name;
import static io.capstan.dynamo.request.Shape.number;
import static io.capstan.dynamo.request.Shape.optional;
import static io.capstan.dynamo.request.Shape.required;
import static io.capstan.dynamo.request.Shape.structure;
import static io.capstan.dynamo.request.Shape.text;

import io.capstan.dynamo.request.Shape.Member;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;

/// The shapes of the requests that read and write items. Attribute values are checked when they are
/// read.
public final class ItemShapes {
    /// A name or an ARN.
    public static final Shape TABLE_NAME =
            (value, path, violations) ->
                    (value instanceof Json.Str(String text)
                                            && (text.isEmpty() || text.startsWith("arn:"))
                                    ? text(1, 1024)
                                    : name())
                            .check(value, path, violations);

    static final Member TABLE = required("TableName", TABLE_NAME);

    private static final Shape ITEM = (value, _, _) -> ValueJson.as(Json.Obj.class, value);
    private static final Shape COMPARISON =
            choice(
                    "IN",
                    "NULL",
                    "BETWEEN",
                    "LT",
                    "NOT_CONTAINS",
                    "EQ",
                    "GT",
                    "NOT_NULL",
                    "NE",
                    "LE",
                    "BEGINS_WITH",
                    "GE",
                    "CONTAINS");
    private static final Member VALUE_LIST = optional("AttributeValueList", list(ANY, 0));
    private static final Shape CONDITIONS =
            map(structure(VALUE_LIST, required("ComparisonOperator", COMPARISON)));

    private static final Member KEY = required("Key", ITEM);
    private static final Member CAPACITY =
            optional("ReturnConsumedCapacity", choice("INDEXES", "TOTAL", "NONE"));
    private static final Member METRICS =
            optional("ReturnItemCollectionMetrics", choice("SIZE", "NONE"));
    private static final Member RETURN_VALUES =
            optional(
                    "ReturnValues",
                    choice("ALL_NEW", "UPDATED_OLD", "ALL_OLD", "NONE", "UPDATED_NEW"));
    private static final Member ON_FAILURE =
            optional("ReturnValuesOnConditionCheckFailure", choice("ALL_OLD", "NONE"));
    private static final Member NAMES = optional("ExpressionAttributeNames", map(text(0, 65_535)));
    private static final Member VALUES = optional("ExpressionAttributeValues", ITEM);
    private static final Member CONDITION = optional("ConditionExpression", TEXT);
    private static final Member PROJECTION = optional("ProjectionExpression", TEXT);
    private static final Member FILTER = optional("FilterExpression", TEXT);
    private static final Member CONSISTENT = optional("ConsistentRead", BOOL);
    private static final Member TO_GET = optional("AttributesToGet", list(text(0, 65_535), 1));
    private static final Member JOINER = optional("ConditionalOperator", choice("OR", "AND"));
    private static final Member EXPECTED =
            optional(
                    "Expected",
                    map(
                            structure(
                                    optional("Exists", BOOL),
                                    optional("ComparisonOperator", COMPARISON),
                                    VALUE_LIST)));
    private static final Member INDEX = optional("IndexName", name());
    private static final Member SELECT =
            optional(
                    "Select",
                    choice(
                            "SPECIFIC_ATTRIBUTES",
                            "COUNT",
                            "ALL_ATTRIBUTES",
                            "ALL_PROJECTED_ATTRIBUTES"));
    private static final Member LIMIT = optional("Limit", number(1, Integer.MAX_VALUE));
    private static final Member START = optional("ExclusiveStartKey", ITEM);
    private static final Member TOKEN = optional("ClientRequestToken", text(1, 36));
    private static final Member STATEMENT = required("Statement", text(1, 8192));
    private static final Member PARAMETERS = optional("Parameters", list(ITEM, 1));

    public static final Shape GET_ITEM =
            structure(CAPACITY, TO_GET, TABLE, KEY, CONSISTENT, PROJECTION, NAMES);
    public static final Shape PUT_ITEM =
            structure(
                    CAPACITY,
                    TABLE,
                    required("Item", ITEM),
                    RETURN_VALUES,
                    METRICS,
                    EXPECTED,
                    JOINER,
                    CONDITION,
                    NAMES,
                    VALUES,
                    ON_FAILURE);
    public static final Shape DELETE_ITEM =
            structure(
                    CAPACITY,
                    TABLE,
                    RETURN_VALUES,
                    METRICS,
                    KEY,
                    EXPECTED,
                    JOINER,
                    CONDITION,
                    NAMES,
                    VALUES,
                    ON_FAILURE);
    public static final Shape UPDATE_ITEM =
            structure(
                    CAPACITY,
                    TABLE,
                    RETURN_VALUES,
                    METRICS,
                    KEY,
                    EXPECTED,
                    JOINER,
                    CONDITION,
                    NAMES,
                    VALUES,
                    ON_FAILURE,
                    optional("UpdateExpression", TEXT),
                    optional(
                            "AttributeUpdates",
                            map(structure(optional("Action", choice("ADD", "DELETE", "PUT"))))));
    public static final Shape QUERY =
            structure(
                    SELECT,
                    INDEX,
                    CAPACITY,
                    TABLE,
                    JOINER,
                    TO_GET,
                    LIMIT,
                    CONSISTENT,
                    START,
                    PROJECTION,
                    FILTER,
                    NAMES,
                    VALUES,
                    optional("KeyConditions", CONDITIONS),
                    optional("QueryFilter", CONDITIONS),
                    optional("KeyConditionExpression", TEXT),
                    optional("ScanIndexForward", BOOL));
    public static final Shape SCAN =
            structure(
                    SELECT,
                    INDEX,
                    CAPACITY,
                    TABLE,
                    JOINER,
                    TO_GET,
                    LIMIT,
                    CONSISTENT,
                    START,
                    PROJECTION,
                    FILTER,
                    NAMES,
                    VALUES,
                    optional("ScanFilter", CONDITIONS),
                    optional("TotalSegments", number(1, 1_000_000)),
                    optional("Segment", number(0, 999_999)));
    public static final Shape BATCH_GET_ITEM =
            structure(
                    CAPACITY,
                    optional(
                            "RequestItems",
                            map(
                                    structure(
                                            required("Keys", list(ITEM, 1)),
                                            TO_GET,
                                            CONSISTENT,
                                            PROJECTION,
                                            NAMES))));
    public static final Shape BATCH_WRITE_ITEM =
            structure(
                    CAPACITY,
                    METRICS,
                    optional(
                            "RequestItems",
                            map(
                                    list(
                                            structure(
                                                    optional(
                                                            "PutRequest",
                                                            structure(required("Item", ITEM))),
                                                    optional("DeleteRequest", structure(KEY))),
                                            0))));
    public static final Shape TRANSACT_GET_ITEMS =
            structure(
                    CAPACITY,
                    required(
                            "TransactItems",
                            list(
                                    structure(
                                            required(
                                                    "Get",
                                                    structure(KEY, TABLE, PROJECTION, NAMES))),
                                    1,
                                    100)));
    public static final Shape TRANSACT_WRITE_ITEMS =
            structure(
                    CAPACITY,
                    METRICS,
                    TOKEN,
                    required(
                            "TransactItems",
                            list(
                                    structure(
                                            optional(
                                                    "ConditionCheck",
                                                    structure(
                                                            KEY,
                                                            TABLE,
                                                            required("ConditionExpression", TEXT),
                                                            NAMES,
                                                            VALUES,
                                                            ON_FAILURE)),
                                            optional(
                                                    "Put",
                                                    structure(
                                                            required("Item", ITEM),
                                                            TABLE,
                                                            CONDITION,
                                                            NAMES,
                                                            VALUES,
                                                            ON_FAILURE)),
                                            optional(
                                                    "Delete",
                                                    structure(
                                                            KEY,
                                                            TABLE,
                                                            CONDITION,
                                                            NAMES,
                                                            VALUES,
                                                            ON_FAILURE)),
                                            optional(
                                                    "Update",
                                                    structure(
                                                            KEY,
                                                            TABLE,
                                                            required("UpdateExpression", TEXT),
                                                            CONDITION,
                                                            NAMES,
                                                            VALUES,
                                                            ON_FAILURE))),
                                    1,
                                    100)));
    public static final Shape EXECUTE_STATEMENT =
            structure(
                    STATEMENT,
                    PARAMETERS,
                    CONSISTENT,
                    optional("NextToken", text(1, 32_768)),
                    CAPACITY,
                    LIMIT,
                    ON_FAILURE);
    public static final Shape BATCH_EXECUTE_STATEMENT =
            structure(
                    required(
                            "Statements",
                            list(structure(STATEMENT, PARAMETERS, CONSISTENT, ON_FAILURE), 1, 25)),
                    CAPACITY);
    public static final Shape EXECUTE_TRANSACTION =
            structure(
                    required(
                            "TransactStatements",
                            list(structure(STATEMENT, PARAMETERS, ON_FAILURE), 1, 100)),
                    TOKEN,
                    CAPACITY);

    private ItemShapes() {}
}
