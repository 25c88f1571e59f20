package io.capstan.saga.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.client.saga.SagaAction;
import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaStep;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.compat.RefusalWords;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Reads the example of the manual, and that example with mistakes.
class SagaFileTest {
    private static final String ONE_REQUEST =
            "name: a\nsteps:\n- name: b\n  http:\n    url: http://127.0.0.1/\n    body:\n      ";

    private final String travel = Files.readString(Path.of("../../docs/examples/travel.yaml"));

    SagaFileTest() throws IOException {}

    private static SagaFile parse(String text) {
        return SagaFile.parse(text.getBytes(UTF_8));
    }

    private static String refusal(Runnable reading) {
        var refusal = catchThrowableOfType(MalformedFileException.class, reading::run);
        assertThat(refusal).as("the refusal").isNotNull();
        return refusal.line() + ": " + refusal.getMessage();
    }

    private int lineOf(String text) {
        return FileText.lineAt(travel, travel.indexOf(text));
    }

    /// Each row: a text of the example, its replacement, and the refusal for the line that has it.
    @TestFactory
    Stream<DynamicTest> aMistakeIsRefusedWithItsLine() {
        return """
        compensate: | compensat: | did you mean 'compensate'?
        city: text | traveller: text | 'traveller' is repeated; it is also in line 5
        deadline: 10m | deadline: 10 | '10' is not a duration
        timeout: 2s | timeout: 2h | at most 10 minutes
        pivot: true | pivot: yes | 'pivot' must be true or false
        steps.hotel.number | steps.miles.number | names no step that is done before
        steps.hotel.number | steps.motel.number | names no step that is done before
        steps.hotel.number | step.hotel.number | names no value
        input.city | input.town | has no input 'town'
        name: hotel | name: flight | another step has the same name
        "${saga.id}", "${input.traveller}" | ${saga.id} | a reference needs quotes
        VALUES ($1, | VALUES (${saga.id}, | only as parameters
        127.0.0.1:7603 | ${input.city} | references only after that
        url: http://127.0.0.1:7602/bookings | url: | 'url' has no value
        body: *order | body: *other | undefined alias
        body: *order | body: '{"a": 1}' | not as a text
        expect_rows: 1 | expect_rows: 010 | a whole number
        city: text | city: !!binary text | no tags
        city: text | city: Lisbon | the type of an input is
        default: 400 | default: cheap | must be a number
        name: confirm | name: con: firm | a colon is not allowed here
        name: miles | name: 'miles | quoted scalar
        "${input.price}"} | "${input.price}" "x"} | invalid YAML
        amount: "${input.price}"} | amount: "${input.price"} | without }
        """
                .lines()
                .map(row -> row.split(" \\| ", -1))
                .map(row -> DynamicTest.dynamicTest(row[1], () -> refused(row[0], row[1], row[2])));
    }

    private void refused(String original, String mistake, String words) {
        int at = travel.indexOf(original);
        String text = travel.substring(0, at) + mistake + travel.substring(at + original.length());
        assertThat(refusal(() -> parse(text))).startsWith(lineOf(original) + ": ").contains(words);
    }

    @Test
    void whatAnEditorHidesIsNamed() {
        refused("    pivot", "\tpivot", "a tab");
        refused("    pivot", "\u00a0\u00a0\u00a0\u00a0pivot", "special space");
        refused("pivot: ", "pivot:\u00a0", "special space");
        refused("pivot", "piv\u0001ot", "U+0001");
        refused("  - name: miles", "---\nname: next\n#", "a second document");
        assertThat(refusal(() -> SagaFile.parse("name: a\n# Zürich".getBytes(ISO_8859_1))))
                .isEqualTo("2: this line is not UTF-8 text; save the file as UTF-8");
        assertThat(refusal(() -> parse("# nothing"))).startsWith("1: the file is empty");
    }

    @Test
    void everyUnicodeEncodingAndLineEndGivesTheSameSaga() {
        SagaDefinition expected = parse(travel).definition();
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"))
            for (String text : List.of(travel, "\uFEFF" + travel.replace("\n", "\r\n")))
                assertThat(SagaFile.parse(text.getBytes(Charset.forName(charset))).definition())
                        .isEqualTo(expected);
    }

    @Test
    void aStepWaitsForTheLastStepOfEachBranch() {
        String file =
                """
                name: a
                steps:
                  - &a {name: a, sql: SELECT 1}
                  - parallel:
                      - {<<: *a, name: b}
                      - steps: [{<<: *a, name: c}, {<<: *a, name: d}]
                  - {<<: *a, name: e}
                """;
        assertThat(parse(file).definition().steps())
                .extracting(SagaStep::after)
                .hasToString("[[], [a], [a], [c], [b, d]]");
    }

    @Test
    void valuesStayWhatWasTyped() {
        String body =
                "{a: no, b: 010, c: 1.10, d: '7', e: 12:30, f: 2026-01-02, g: true, h: ~, i: 12e4, j: 1.5e3}";
        var http =
                (SagaAction.Http)
                        parse(ONE_REQUEST + body).definition().steps().getFirst().action();
        assertThat(http.body().orElseThrow().toJson().replace('"', '\''))
                .isEqualTo(
                        "{'a':'no','b':'010','c':1.10,'d':'7','e':'12:30','f':'2026-01-02','g':true,'h':null,'i':120000,'j':1500}");
        assertThat(parse(ONE_REQUEST + body).linesWithIdLikeNumbers()).hasSize(1);
        assertThat(parse(ONE_REQUEST + "['12e4', 12e+4]").linesWithIdLikeNumbers()).isEmpty();
    }

    @Test
    void aliasesCannotMakeAFileEndless() {
        String doubling =
                IntStream.range(0, 25)
                        .mapToObj(n -> "      - &n%d [*n%d, *n%d]\n".formatted(n + 1, n, n))
                        .collect(Collectors.joining());
        for (String body : List.of("- &n0 " + "x".repeat(9_999) + "\n" + doubling, "&own [*own]"))
            assertThat(refusal(() -> parse(ONE_REQUEST + body))).contains("too large or too deep");
    }

    @Test
    void inputsGetTheirDeclaredTypesAndDefaults() {
        SagaValue.Fields fromFile = SagaFile.parseInputs("{\"city\": \"Rome\"}".getBytes(UTF_8));
        assertThat(parse(travel).input(fromFile, Map.of("traveller", "007")).toJson())
                .isEqualTo("{\"city\":\"Rome\",\"price\":400,\"traveller\":\"007\"}");
    }

    @Test
    void aMissingUnknownOrMistypedInputIsRefused() {
        SagaFile file = parse(travel);
        SagaValue.Fields ann = SagaValue.fields(Map.of("traveller", "ann"));
        assertThat(refusal(() -> file.input(ann, Map.of())))
                .isEqualTo("6: the input city is missing; add --input city=VALUE");
        assertThat(refusal(() -> file.input(ann, Map.of("cty", "Rome"))))
                .endsWith("did you mean 'city'?");
        assertThat(refusal(() -> file.input(ann, Map.of("city", "Rome", "price", "1,5"))))
                .startsWith("7: the input price must be a number");
    }

    @Test
    void aRefusalOfTheClusterGetsTheLineOfItsStep() {
        SagaFile file = parse(travel);
        assertThat(
                        file.lineOf(
                                RefusalWords.withFields(
                                        new Refusal(
                                                ErrorCode.INVALID_SAGA,
                                                "CAP-2003: step payment: no"))))
                .contains(lineOf("name: payment"));
        assertThat(
                        file.lineOf(
                                RefusalWords.withFields(
                                        new Refusal(
                                                ErrorCode.INVALID_SAGA,
                                                "CAP-2003: step trip: in its compensation: no"))))
                .contains(lineOf("compensate:"));
    }
}
