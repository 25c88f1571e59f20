package io.capstan.saga.engine.step;

import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaValue;
import io.capstan.client.saga.Template;
import io.capstan.saga.engine.port.HttpAnswer;
import io.capstan.saga.engine.port.HttpCall;
import io.capstan.saga.engine.rules.Attempt;
import io.capstan.saga.engine.rules.AttemptOutcome;
import io.capstan.saga.engine.rules.AttemptOutcome.Kind;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// Builds the requests of HTTP steps, and says what their answers mean.
///
/// | status | outcome |
/// | --- | --- |
/// | 2xx | done |
/// | 408, 425, 429 | failed: the service has not worked on the request |
/// | 301, 307, 308, 401, 403, 407 | denied: the request has not reached the service's logic |
/// | 409 after an unknown outcome | unknown: the service still works on the earlier request |
/// | other 4xx | refused |
/// | 5xx and all others | unknown; services also send 302 and 303 after they have done the work |
final class HttpSteps {
    /// Follows the key of an action in that of its compensation.
    private static final String COMPENSATION_SUFFIX = ".compensation";

    private HttpSteps() {}

    static HttpCall call(Attempt attempt, SagaAction.Http http, Duration time) {
        var values = new Values(attempt.plan(), attempt.step(), attempt.results());
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        if (http.body().isPresent()) headers.put("Content-Type", "application/json");
        http.headers()
                .forEach((name, value) -> headers.put(name, header(name, values.text(value))));
        String key = attempt.plan().key(attempt.step());
        boolean compensates = attempt.task() == Attempt.Task.COMPENSATION;
        headers.put(HttpCall.IDEMPOTENCY_KEY, compensates ? key + COMPENSATION_SUFFIX : key);
        if (compensates) headers.put(HttpCall.COMPENSATES, key);
        Optional<String> body = http.body().map(values::json).map(SagaValue::toJson);
        return new HttpCall(http.method(), url(http.url(), values), headers, body, time);
    }

    /// The scheme, host and port, which no value can change.
    static URI origin(SagaAction.Http http) {
        return URI.create(http.url().replaceFirst("(?s)^(https?://[^/?]*).*", "$1"));
    }

    private static String header(String name, String value) {
        if (value.chars().allMatch(next -> next >= ' ' && next <= '~')) return value;
        throw StepFailure.denied(
                "the header " + name + " can have only printable ASCII characters");
    }

    /// Servers resolve `.` and `..` in a path, also encoded ones, and `/seats/` is not one seat.
    private static URI url(String text, Values values) {
        Template template = Template.parse(text);
        URI url = URI.create(values.text(template, HttpSteps::encode));
        URI shape = URI.create(String.join("x", template.literals()));
        List<String> segments = List.of(url.getRawPath().split("/", -1));
        List<String> written = List.of(shape.getRawPath().split("/", -1));
        for (int i = 0; i < segments.size(); i++)
            if (segments.get(i).matches("\\.{0,2}") && !segments.get(i).equals(written.get(i)))
                throw StepFailure.denied("a value in the URL's path is empty, . or ..");
        return url;
    }

    private static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8).replace("+", "%20");
    }

    static AttemptOutcome outcome(Attempt attempt, URI origin, HttpAnswer answer) {
        return switch (answer) {
            case HttpAnswer.NotSent notSent -> Kind.FAILED.because(notSent.reason());
            case HttpAnswer.Unknown unknown -> Kind.UNKNOWN.because(unknown.reason());
            case HttpAnswer.Response response when response.status() / 100 == 2 ->
                    Results.fit(attempt.plan(), attempt.step(), response.body())
                            .<AttemptOutcome>map(AttemptOutcome.Done::new)
                            .orElseGet(
                                    () -> new AttemptOutcome.DoneWithoutResult(Results.TOO_LARGE));
            case HttpAnswer.TooLarge(int maxBytes) ->
                    new AttemptOutcome.DoneWithoutResult(
                            "it has no result, because its answer has more than "
                                    + maxBytes
                                    + " bytes");
            case HttpAnswer.Response response ->
                    new AttemptOutcome.Failure(
                            kindOf(response.status(), attempt.inDoubt()),
                            origin.getAuthority()
                                    + " answered "
                                    + response.status()
                                    + (response.body() instanceof SagaValue.Null
                                            ? ""
                                            : ": " + response.body().toText().strip()),
                            response.retryAfter());
        };
    }

    private static Kind kindOf(int status, boolean inDoubt) {
        return switch (status) {
            case 408, 425, 429 -> Kind.FAILED;
            case 301, 307, 308, 401, 403, 407 -> Kind.DENIED;
            case 409 -> inDoubt ? Kind.UNKNOWN : Kind.REFUSED;
            default -> status / 100 == 4 ? Kind.REFUSED : Kind.UNKNOWN;
        };
    }
}
