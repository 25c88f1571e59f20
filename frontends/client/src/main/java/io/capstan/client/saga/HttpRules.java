package io.capstan.client.saga;

import static io.capstan.client.saga.InvalidSagaException.unless;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/// What the definition of an HTTP request may contain. No value can choose the host.
final class HttpRules {
    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "PATCH", "DELETE");
    private static final Duration MAX_TIMEOUT = Duration.ofMinutes(10);
    private static final String ORIGIN = "https?://([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:.]+])(:\\d{1,5})?";
    private static final Pattern URL_START = Pattern.compile(ORIGIN + "[/?].*");
    private static final Pattern URL_TEXT = Pattern.compile("[\\w.~:/?@!$&'()*+,;=%-]*");
    private static final Pattern BROKEN_ESCAPE = Pattern.compile("%(?![0-9A-Fa-f]{2})");
    private static final List<String> OWN_HEADERS =
            List.of(
                    "capstan-compensates",
                    "connection",
                    "content-length",
                    "expect",
                    "host",
                    "idempotency-key",
                    "transfer-encoding",
                    "upgrade");

    private HttpRules() {}

    static void check(
            String method,
            String url,
            Map<String, String> headers,
            boolean hasBody,
            Duration timeout) {
        unless(METHODS.contains(method), "'" + method + "' is none of the methods " + METHODS);
        unless(!hasBody || !method.equals("GET"), "a GET request cannot have a body");
        unless(timeout.compareTo(MAX_TIMEOUT) <= 0, "a timeout can be at most 10 minutes");
        checkUrl(url);
        headers.forEach(HttpRules::checkHeader);
    }

    private static void checkUrl(String url) {
        List<String> literals = Template.parse(url).literals();
        unless(
                url.matches(ORIGIN) || URL_START.matcher(literals.getFirst()).matches(),
                "'"
                        + url
                        + "' must begin like https://host:port/ and can have references only"
                        + " after that");
        String rest = String.join("-", literals).replaceFirst(ORIGIN, "");
        unless(
                URL_TEXT.matcher(rest).matches() && !BROKEN_ESCAPE.matcher(rest).find(),
                "'" + url + "' has a character that a URL must encode, such as %20 for a blank");
    }

    private static void checkHeader(String name, String value) {
        unless(name.matches("[\\w!#$%&'*+.^`|~-]+"), "'" + name + "' cannot name a header");
        unless(
                !OWN_HEADERS.contains(name.toLowerCase(Locale.ROOT)),
                "the node sets the header " + name + " itself; leave it out");
        unless(
                String.join("", Template.parse(value).literals()).matches("[ -~]*"),
                "the header " + name + " can have only printable ASCII characters");
    }
}
