package io.capstan.dynamo.api;

import io.capstan.client.Promise;
import io.capstan.core.access.Privilege;
import io.capstan.dynamo.request.Input;
import io.capstan.dynamo.store.PolicyTags;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.value.ApiException;
import io.capstan.json.Json;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/// The tags of tables. Those that begin with `capstan:` choose the policy of a new table, and
/// cannot change.
final class TagOperations {
    private static final int MAX_TAGS = 50;
    private static final Pattern ALLOWED = Pattern.compile("[\\p{L}\\p{Z}\\p{N}_.:/=+\\-@]*+");

    private TagOperations() {}

    /// The tags with those of the request's parameter `Tags`.
    static SortedMap<String, String> merged(SortedMap<String, String> tags, Input request) {
        SortedMap<String, String> merged = new TreeMap<>(tags);
        Set<String> given = new TreeSet<>();
        for (Input tag : request.structures("Tags")) {
            String key = tag.text("Key");
            if (!given.add(key))
                throw ApiException.validation(
                        "Duplicate Tag Keys provided as input: Duplicate Tag Key found " + key);
            if (key.startsWith("aws:"))
                throw ApiException.validation("Tag Key cannot be prefixed with aws:, Key: " + key);
            if (!ALLOWED.matcher(key).matches())
                throw ApiException.validation("The Tag Key provided is invalid, Key: " + key);
            if (!ALLOWED.matcher(tag.text("Value")).matches())
                throw ApiException.validation(
                        "The Tag Value provided is invalid, Value: " + tag.text("Value"));
            merged.put(key, tag.text("Value"));
        }
        if (merged.size() > MAX_TAGS)
            throw ApiException.invalidParameter("The number of tags exceeds the limit of 50");
        return merged;
    }

    static Promise<Json.Obj> tag(Call call) {
        if (call.input().list("Tags").isEmpty())
            throw ApiException.validation("Atleast one Tag needs to be provided as Input.");
        return change(call, tags -> merged(tags, call.input()));
    }

    static Promise<Json.Obj> untag(Call call) {
        if (call.input().list("TagKeys").isEmpty())
            throw ApiException.validation("Atleast one Tag Key needs to be provided as Input.");
        return change(
                call,
                tags -> {
                    SortedMap<String, String> left = new TreeMap<>(tags);
                    call.input().texts("TagKeys").forEach(left::remove);
                    return left;
                });
    }

    private static Promise<Json.Obj> change(
            Call call, UnaryOperator<SortedMap<String, String>> change) {
        return TableOperations.change(
                        call,
                        call.authorized(
                                Call.tableOfArn(call.input().text("ResourceArn")),
                                Privilege.ADMINISTER),
                        table -> {
                            SortedMap<String, String> tags = change.apply(table.tags());
                            if (!PolicyTags.among(tags).equals(PolicyTags.among(table.tags())))
                                throw ApiException.validation(
                                        "Tags that begin with capstan: can only be given to CreateTable; change the policy with `capstan table alter "
                                                + TableDefinition.storageName(table.name())
                                                + "`");
                            return table.withTags(tags);
                        })
                .map(_ -> new Json.Obj());
    }

    static Promise<Json.Obj> list(Call call) {
        return TableOperations.find(
                        call, call.describable(Call.tableOfArn(call.input().text("ResourceArn"))))
                .map(table ->
                        new Json.Obj()
                                .put(
                                        "Tags",
                                        Json.of(
                                                table.tags().entrySet().stream()
                                                        .map(tag ->
                                                                new Json.Obj()
                                                                        .put("Key", tag.getKey())
                                                                        .put(
                                                                                "Value",
                                                                                tag.getValue()))
                                                        .toList())));
    }
}
