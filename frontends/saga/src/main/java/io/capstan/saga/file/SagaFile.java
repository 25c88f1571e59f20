package io.capstan.saga.file;

import io.capstan.client.saga.SagaDefinition;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.request.Refusal;
import io.capstan.saga.json.InvalidJsonException;
import io.capstan.saga.json.JsonValues;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// The YAML file of a saga, as `docs/use/sagas.md` describes it. Its methods throw a
/// [MalformedFileException].
public final class SagaFile {
    /// The caller refuses a longer file.
    public static final int MAX_BYTES = 1 << 20;

    private static final String DEFAULT_DATABASE = "capstan";

    private final SagaDefinition definition;
    private final List<Integer> linesWithIdLikeNumbers;
    private final Map<String, StepReader.StepLines> steps;
    private final Map<String, DeclaredInput> declared = new LinkedHashMap<>();

    /// That of `inputs`. Without it the file takes the inputs that it refers to.
    private final Optional<Integer> inputsLine;

    public static SagaFile parse(byte[] file) {
        return parse(file, DEFAULT_DATABASE);
    }

    /// Its SQL steps use this database unless they name another.
    public static SagaFile parse(byte[] file, String database) {
        return new SagaFile(YamlValue.root(YamlParser.parse(FileText.decode(file))), database);
    }

    /// Reads a JSON object of inputs.
    public static SagaValue.Fields parseInputs(byte[] file) {
        try {
            if (JsonValues.parse(FileText.decode(file)) instanceof SagaValue.Fields all) return all;
            throw new MalformedFileException(1, "the inputs must be a JSON object");
        } catch (InvalidJsonException e) {
            throw new MalformedFileException(e.line(), String.valueOf(e.getMessage()));
        }
    }

    private SagaFile(YamlValue root, String database) {
        YamlFields fields =
                root.fields("a saga", "name", "inputs", "deadline", "retry", "database", "steps");
        YamlValue name = fields.required("name");
        SagaDefinition named = name.check(() -> SagaDefinition.named(name.text()));
        fields.optional("inputs")
                .map(YamlValue::entries)
                .orElse(Map.of())
                .forEach((key, entry) -> declared.put(key, DeclaredInput.read(key, entry)));
        inputsLine = fields.optional("inputs").map(YamlValue::line);
        StepReader reader =
                new StepReader(
                        fields.optional("deadline")
                                .map(time -> time.check(() -> named.withDeadline(time.duration())))
                                .orElse(named),
                        fields.optional("database").map(YamlValue::text).orElse(database),
                        fields.optional("retry"));
        definition = reader.read(fields.required("steps"));
        steps = reader.lines();
        linesWithIdLikeNumbers = root.linesWithIdLikeNumbers();
        for (ActionReader.Use use : usesOfInputs())
            nameOf(use).ifPresent(input -> requireKnown(input, use.line()));
    }

    public SagaDefinition definition() {
        return definition;
    }

    /// Where a value such as `12e4` was read as a number, although it may be meant as an id.
    public List<Integer> linesWithIdLikeNumbers() {
        return linesWithIdLikeNumbers;
    }

    /// The input of one run: the file's defaults, replaced by `values`, and these by `texts`, which
    /// are read as the file declares.
    public SagaValue.Fields input(SagaValue.Fields values, Map<String, String> texts) {
        return input(values, texts, name -> "; add --input " + name + "=VALUE");
    }

    /// The same without a command line.
    public SagaValue.Fields input(SagaValue.Fields values) {
        return input(values, Map.of(), _ -> "");
    }

    private SagaValue.Fields input(
            SagaValue.Fields values, Map<String, String> texts, UnaryOperator<String> advice) {
        Map<String, SagaValue> given = new TreeMap<>(values.fields());
        texts.forEach((name, text) ->
                given.put(
                        name,
                        declared.containsKey(name)
                                ? declared.get(name).parse(text)
                                : new SagaValue.Text(text)));
        given.keySet().forEach(name -> requireKnown(name, inputsLine.orElse(1)));
        for (DeclaredInput input : declared.values()) {
            input.byDefault().ifPresent(value -> given.putIfAbsent(input.name(), value));
            SagaValue value = given.get(input.name());
            if (value == null) throw missing(List.of(input.name()), input.line(), advice);
            input.check(value);
        }
        SagaValue.Fields input = new SagaValue.Fields(given);
        usesOfInputs().forEach(use -> requirePresent(use, input, advice));
        return input;
    }

    /// The line of the step that a refusal of the cluster is about, if it names one.
    public Optional<Integer> lineOf(Refusal refusal) {
        return refusal.fields()
                .get(Refusal.SAGA_STEP)
                .map(steps::get)
                .map(lines -> lines.lineOf(refusal.fields()));
    }

    private List<ActionReader.Use> usesOfInputs() {
        return steps.values().stream()
                .flatMap(step -> step.uses().stream())
                .filter(use -> use.reference().isInput())
                .toList();
    }

    /// Empty for `${input}`, which stands for all.
    private static Optional<String> nameOf(ActionReader.Use use) {
        return use.reference().path().stream().skip(1).findFirst();
    }

    private void requireKnown(String name, int line) {
        List<Optional<String>> used = usesOfInputs().stream().map(SagaFile::nameOf).toList();
        if (inputsLine.isEmpty() && used.contains(Optional.empty())) return;
        Stream<String> names =
                inputsLine.isPresent()
                        ? declared.keySet().stream()
                        : used.stream().flatMap(Optional::stream);
        List<String> known = names.distinct().toList();
        if (!known.contains(name))
            throw new MalformedFileException(
                    line,
                    "the saga has no input '" + name + "'; " + YamlFields.advice(name, known));
    }

    private static void requirePresent(
            ActionReader.Use use, SagaValue input, UnaryOperator<String> advice) {
        List<String> path = use.reference().path();
        SagaValue value = input;
        for (int i = 1; i < path.size(); i++) {
            List<String> sofar = path.subList(1, i + 1);
            value = value.get(path.get(i)).orElseThrow(() -> missing(sofar, use.line(), advice));
        }
    }

    private static MalformedFileException missing(
            List<String> path, int line, UnaryOperator<String> advice) {
        return new MalformedFileException(
                line,
                "the input "
                        + String.join(".", path)
                        + " is missing"
                        + (path.size() == 1 ? advice.apply(path.getFirst()) : ""));
    }
}
