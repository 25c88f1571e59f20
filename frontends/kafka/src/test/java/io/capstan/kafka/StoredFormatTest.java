package io.capstan.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.kafka.group.MemberName;
import io.capstan.kafka.group.Offset;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.program.Slot;
import io.capstan.kafka.program.Step;
import io.capstan.kafka.program.StepCall;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Logs store the steps, and tables their rows, so later releases must keep these shapes.
class StoredFormatTest {
    private static final Path GOLDEN =
            Path.of("../../frontends/kafka/src/test/resources/shapes-16.txt");

    private static final List<String> ROWS =
            List.of(
                    "program.Code",
                    "program.Step$Mode",
                    "store.TopicDefinition",
                    "log.Log$State",
                    "log.IndexRow",
                    "log.Producers$Known",
                    "group.Group$Header",
                    "group.Group$Metadata",
                    "group.OffsetSteps$Stored",
                    "group.OffsetSteps$Ended",
                    "transaction.Coordinator$Stored",
                    "transaction.Coordinator$Due",
                    "transaction.Coordinator$Counter",
                    "sink.SinkSteps$Writer",
                    "sink.StagingWriter$State");

    private final SortedMap<String, String> shapes = new TreeMap<>();

    @Test
    void stepsResultsAndRowsHaveTheGoldenShapes() throws Exception {
        List<String> lines = new ArrayList<>();
        for (Class<?> step : KafkaGateway.STEPS) {
            Step.Kind kind = Objects.requireNonNull(step.getAnnotation(Step.Kind.class));
            lines.add(
                    kind.number()
                            + " "
                            + kind.mode()
                            + " "
                            + nameOf(step)
                            + " is a "
                            + nameOf(step.getGenericInterfaces()[0]));
        }
        for (String row : ROWS) nameOf(Class.forName("io.capstan.kafka." + row));
        shapes.forEach((name, shape) -> lines.add(name + ": " + shape));
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(GOLDEN));
    }

    /// It also notes the shapes of the type and of its parts.
    private String nameOf(Type type) {
        if (type instanceof ParameterizedType generic)
            return nameOf(generic.getRawType())
                    + "<"
                    + nameOf(generic.getActualTypeArguments()[0])
                    + ">";
        Class<?> plain = (Class<?>) type;
        String name = plain.getName().substring(plain.getName().lastIndexOf('.') + 1);
        if (plain.isEnum()) shapes.put(name, Arrays.toString(plain.getEnumConstants()));
        if (plain.isRecord())
            shapes.put(
                    name,
                    Stream.of(plain.getRecordComponents())
                            .map(part -> nameOf(part.getGenericType()) + " " + part.getName())
                            .toList()
                            .toString());
        return name;
    }

    @Test
    void aShapeHasTheGoldenBytes() {
        var name = new MemberName("m", Optional.of("i"));
        var commit =
                new OffsetSteps.Commit(
                        "g", name, 2, 3, 4, List.of(new Offset("t", 5, 6, 7, -1, "")));
        assertThat(
                        new StepCall(
                                        List.of(
                                                new StepCall.Addressed(
                                                        Slot.coordinatorOf("g"), commit)))
                                .call()
                                .arguments()
                                .hex())
                .isEqualTo(
                        "010301e40000000000000032"
                                + "0167016d010169"
                                + "00000002"
                                + "0000000000000003"
                                + "0000000000000004"
                                + "010174"
                                + "00000005"
                                + "0000000000000006"
                                + "0000000000000007"
                                + "ffffffff00");
    }
}
