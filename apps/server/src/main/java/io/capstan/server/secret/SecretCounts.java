package io.capstan.server.secret;

import io.capstan.core.Bytes;
import io.capstan.core.secret.SecretPages;
import io.capstan.json.JsonFields;
import io.capstan.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/// How many secrets the cluster stores, by the ids of their keys. The empty id means clear text.
///
/// @param onceClear how many were stored in clear text before they were sealed
/// @param onceClearNames the first of those by name
public record SecretCounts(
        SortedMap<String, Long> byKey, long onceClear, List<String> onceClearNames) {
    public static final String PATH = "/secrets/stored";
    private static final int MAX_NAMES = 10;

    /// Throws [io.capstan.json.MalformedJson].
    public static SecretCounts parse(String json) {
        SortedMap<String, Long> byKey = new TreeMap<>();
        Map<String, Object> page = JsonFields.fields(json);
        for (Map<String, Object> each : JsonFields.objects(page, "stored"))
            byKey.put(JsonFields.text(each, "key"), JsonFields.number(each, "secrets"));
        return new SecretCounts(
                byKey,
                JsonFields.number(page, "once_clear"),
                JsonFields.texts(page, "once_clear_names"));
    }

    static SecretCounts of(List<SecretPages> stores) {
        SortedMap<String, Long> byKey = new TreeMap<>();
        long onceClear = 0;
        var names = new TreeSet<String>();
        for (SecretPages store : stores) {
            Bytes cursor = Bytes.EMPTY;
            do {
                SecretPages.Page page = store.page(cursor);
                for (var secret : page.secrets().entrySet()) {
                    byKey.merge(secret.getValue().keyId(), 1L, Long::sum);
                    if (!secret.getValue().wasClear()) continue;
                    onceClear++;
                    names.add(secret.getKey());
                    if (names.size() > MAX_NAMES) names.removeLast();
                }
                cursor = page.next();
            } while (!cursor.isEmpty());
        }
        return new SecretCounts(byKey, onceClear, List.copyOf(names));
    }

    SecretCounts withoutNames() {
        return new SecretCounts(byKey, onceClear, List.of());
    }

    public JsonObject json() {
        return new JsonObject()
                .putEach(
                        "stored",
                        byKey.entrySet(),
                        each ->
                                new JsonObject()
                                        .put("key", each.getKey())
                                        .put("secrets", each.getValue()))
                .put("once_clear", onceClear)
                .put("once_clear_names", onceClearNames);
    }
}
