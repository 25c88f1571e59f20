package io.capstan.server.admin;

import io.capstan.core.request.ErrorCode;
import io.capstan.json.JsonObject;
import io.capstan.json.JsonOutput;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// An HTTP response: status, content type and body. Every error is a JSON object with `code`,
/// `message` and `action`; several reasons are listed in `reasons`.
///
/// A response with a `subscriber` has no body and no end: the subscriber sends events.
public record AdminResponse(
        int status,
        String type,
        String body,
        Map<String, String> headers,
        Optional<Consumer<EventStream>> subscriber) {
    public static final int OK = 200;
    public static final int BAD_REQUEST = 400;
    public static final int FORBIDDEN = 403;
    public static final int NOT_FOUND = 404;
    public static final int WRONG_METHOD = 405;
    static final int TOO_SLOW = 408;
    static final int TOO_LARGE = 413;
    static final int LONG_LINE = 414;
    static final int LARGE_HEADERS = 431;
    static final int FAILED = 500;
    public static final int UNAVAILABLE = 503;

    private static final String JSON = "application/json";

    public AdminResponse(int status, String type, String body) {
        this(status, type, body, Map.of(), Optional.empty());
    }

    /// `subscriber` is called on the admin thread, so it must not wait.
    public static AdminResponse events(Consumer<EventStream> subscriber) {
        return new AdminResponse(OK, "text/event-stream", "", Map.of(), Optional.of(subscriber));
    }

    public AdminResponse withHeader(String name, String value) {
        Map<String, String> more = new TreeMap<>(headers);
        more.put(name, value);
        return new AdminResponse(status, type, body, more, subscriber);
    }

    static AdminResponse text(String body) {
        return new AdminResponse(OK, "text/plain", body);
    }

    public static AdminResponse json(String body) {
        return new AdminResponse(OK, JSON, body + "\n");
    }

    public static AdminResponse error(int status, ErrorCode code, String message) {
        return error(status, code, message, List.of());
    }

    static AdminResponse error(int status, ErrorCode code, String message, List<String> reasons) {
        JsonObject out = new JsonObject();
        out.put("code", code.toString());
        out.put("message", message);
        out.put("action", code.advice());
        if (!reasons.isEmpty()) out.put("reasons", reasons);
        return new AdminResponse(status, JSON, JsonOutput.STANDARD.print(out) + "\n");
    }
}
