package io.capstan.server.config;

import io.capstan.core.consistency.ParseResult;
import java.net.URI;
import java.net.URISyntaxException;

/// A full HTTP or HTTPS URL.
record HttpUrlType() implements SettingType<String> {
    @Override
    public ParseResult<String> parse(String text) {
        return isHttp(text)
                ? new ParseResult.Value<>(text)
                : new ParseResult.Invalid<>(
                        "'" + text + "' is not a URL such as http://127.0.0.1:4318/v1/traces");
    }

    private static boolean isHttp(String text) {
        try {
            URI uri = new URI(text);
            boolean http = "http".equals(uri.getScheme()) || "https".equals(uri.getScheme());
            return http && uri.getHost() != null && uri.getUserInfo() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    @Override
    public String syntax() {
        return "http[s]://HOST:PORT/PATH";
    }
}
