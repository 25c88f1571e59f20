package io.capstan.server.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.capstan.server.security.Caller;
import io.netty.handler.codec.http.FullHttpRequest;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// An HTTP request to the admin port. `query` and `body` are empty if there is none. The names of
/// the `headers` are in lower case.
public record AdminQuery(
        String method,
        String path,
        String query,
        Map<String, String> headers,
        String body,
        Caller caller) {
    /// A request without a login.
    public AdminQuery(
            String method, String path, String query, Map<String, String> headers, String body) {
        this(method, path, query, headers, body, new Caller("", "admin", ""));
    }

    /// The request after its login, without the password.
    AdminQuery from(Caller user) {
        Map<String, String> rest = new TreeMap<>(headers);
        rest.remove("authorization");
        return new AdminQuery(method, path, query, rest, body, user);
    }

    static AdminQuery of(FullHttpRequest request) {
        String[] parts = request.uri().split("\\?", 2);
        Map<String, String> headers = new TreeMap<>();
        for (Map.Entry<String, String> header : request.headers())
            headers.merge(
                    header.getKey().toLowerCase(Locale.ROOT),
                    header.getValue(),
                    (first, next) -> first + ", " + next);
        return new AdminQuery(
                request.method().name(),
                parts[0],
                parts.length > 1 ? parts[1] : "",
                headers,
                request.content().toString(UTF_8));
    }

    public boolean isRead() {
        return method.equals("GET") || method.equals("HEAD");
    }

    public Optional<String> header(String name) {
        return Optional.ofNullable(headers.get(name.toLowerCase(Locale.ROOT)));
    }
}
