package io.capstan.gatewaysim.dynamo;

import io.capstan.json.Json;
import io.capstan.json.JsonText;
import io.capstan.recording.operation.ClientOperation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a client has got for one request. `status` is 0 if the connection broke.
public record Reply(int status, Json.Obj body) {
    public boolean isDone() {
        return status == 200;
    }

    boolean isUnknown() {
        return status == 0 || status == 500;
    }

    /// The name of the error, without its namespace; empty for none.
    public String error() {
        String type = text(body, "__type");
        return type.substring(type.indexOf('#') + 1);
    }

    ClientOperation.Result result() {
        if (isUnknown()) return ClientOperation.Result.UNKNOWN;
        if (error().equals("ConditionalCheckFailedException"))
            return ClientOperation.Result.MISMATCH;
        return isDone() ? ClientOperation.Result.OK : ClientOperation.Result.REFUSED;
    }

    /// The member at the end of the path; null if one is missing.
    public static @Nullable Json at(@Nullable Json json, String... path) {
        Json found = json;
        for (String name : path) found = found instanceof Json.Obj object ? object.get(name) : null;
        return found;
    }

    public static String text(@Nullable Json json, String... path) {
        return at(json, path) instanceof Json.Str(String value) ? value : "";
    }

    public static List<Json> elements(@Nullable Json json, String... path) {
        return at(json, path) instanceof Json.Arr(List<Json> elements) ? elements : List.of();
    }

    public static String print(@Nullable Json json) {
        return json == null ? "nothing" : JsonText.print(json).utf8();
    }
}
