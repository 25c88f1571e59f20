package io.capstan.dynamo;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.dynamo.request.Input;
import io.capstan.json.Json;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the requests of each transcript on a simulated node, and compares the answers.
///
/// | line | meaning |
/// | --- | --- |
/// | `$name text` | later lines get the text in place of `$name` |
/// | `Operation parameters` | a request, without its braces; it must succeed unless `!` follows |
/// | `= members` | the whole answer |
/// | `~ members` | a part of the answer; `null` stands for an absent member |
/// | `! Type message` | the error, with a part of its message |
class TranscriptsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "tables",
                "items",
                "updates",
                "conditions",
                "queries",
                "transactions",
                "statements",
                "policies"
            })
    @Tag("slow")
    void everyAnswerIsAsRecorded(String transcript) throws IOException {
        SimulatedDynamo dynamo = new SimulatedDynamo(transcript.equals("policies") ? 3 : 1);
        List<String> lines = lines(transcript);
        List<String> faults = new ArrayList<>();
        Input answer = new Input(new Json.Obj());
        String request = "";
        for (int i = 0; i < lines.size(); i++) {
            String[] line = (lines.get(i) + " ").split(" ", 2);
            boolean expectsError = i + 1 < lines.size() && lines.get(i + 1).startsWith("!");
            boolean holds =
                    switch (line[0]) {
                        case "=" -> SimulatedDynamo.json("{" + line[1] + "}").equals(answer.json());
                        case "~" ->
                                includes(answer.json(), SimulatedDynamo.json("{" + line[1] + "}"));
                        case "!" -> isError(answer, line[1].strip());
                        default -> {
                            request = lines.get(i);
                            answer = dynamo.send(line[0], "{" + line[1] + "}");
                            yield expectsError || !answer.has("__type");
                        }
                    };
            if (!holds)
                faults.add(
                        request
                                + "\n  wanted "
                                + lines.get(i)
                                + "\n  got "
                                + SimulatedDynamo.text(answer.json())
                                + "\n");
        }
        assertThat(String.join("", faults)).isEmpty();
    }

    private static List<String> lines(String transcript) throws IOException {
        Map<String, String> macros = new LinkedHashMap<>();
        List<String> lines = new ArrayList<>();
        try (InputStream in = TranscriptsTest.class.getResourceAsStream(transcript + ".txt")) {
            for (String line : new String(in.readAllBytes(), UTF_8).lines().toList()) {
                if (line.isBlank() || line.startsWith("#")) continue;
                String[] parts = (line + " ").split(" ", 2);
                String rest =
                        Pattern.compile("\\$\\w+")
                                .matcher(parts[1].strip())
                                .replaceAll(
                                        name -> Matcher.quoteReplacement(macros.get(name.group())));
                if (parts[0].startsWith("$")) macros.put(parts[0], rest);
                else lines.add(parts[0] + " " + rest);
            }
        }
        return lines;
    }

    private static boolean isError(Input answer, String wanted) {
        String[] parts = (wanted + " ").split(" ", 2);
        return answer.text("__type", "").matches(".*#" + parts[0] + "(Exception)?")
                && answer.text("message", answer.text("Message", "")).contains(parts[1].strip());
    }

    private static boolean includes(@Nullable Json actual, Json wanted) {
        if (wanted instanceof Json.Obj members && actual instanceof Json.Obj object)
            return members.members().entrySet().stream()
                    .allMatch(each -> includes(object.get(each.getKey()), each.getValue()));
        if (wanted instanceof Json.Arr(List<Json> elements)
                && actual instanceof Json.Arr(List<Json> found))
            return elements.size() == found.size()
                    && IntStream.range(0, found.size())
                            .allMatch(i -> includes(found.get(i), elements.get(i)));
        return wanted.equals(actual == null ? Json.NULL : actual);
    }
}
