package io.capstan.verify.live;

import io.capstan.core.policy.ProtocolRegistry;
import io.capstan.recording.scenario.CommandArguments;
import io.capstan.recording.scenario.Scenario;
import io.capstan.recording.scenario.TranscriptStep;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs a scenario of the simulator on live nodes: the same file with the same expected output.
///
/// Two differences are ignored, because real machines decide them: the order in which a shard's
/// members are listed, and the error code of a refusal.
public final class LiveScenario {
    /// The verbs that live nodes support. The others inspect a node, or control its clock or disk.
    private static final List<String> VERBS =
            List.of(
                    "cluster",
                    "put",
                    "delete",
                    "cas",
                    "get",
                    "begin",
                    "await",
                    "partition",
                    "one-way",
                    "slow",
                    "load",
                    "judge",
                    "heal",
                    "pass",
                    "crash",
                    "restart",
                    "pause",
                    "elect",
                    "leader",
                    "agree");

    private static final Pattern MEMBERS = Pattern.compile("(?m)(table kv on )(n\\d+(?: n\\d+)*)$");
    private static final Pattern REFUSED = Pattern.compile("(?m)^refused CAP-\\d+$");

    private LiveScenario() {}

    /// Runs the scenario. Throws [IllegalArgumentException], with a message for people, if it needs
    /// something that live nodes do not support.
    public static Scenario play(
            String text,
            ProtocolRegistry protocols,
            NodeCommandLine launch,
            Path folder,
            Consumer<String> progress)
            throws InterruptedException {
        List<TranscriptStep> steps = TranscriptStep.parse(text);
        requireSupported(
                steps, Stream.concat(Stream.of("seed"), protocols.optionNames().stream()).toList());
        List<TranscriptStep> played = new ArrayList<>();
        try (LiveScenarioRunner stage = new LiveScenarioRunner(protocols, launch, folder)) {
            for (TranscriptStep step : steps) {
                List<String> said = new ArrayList<>();
                for (String command : step.commands()) {
                    progress.accept(command);
                    said.addAll(stage.perform(command));
                }
                played.add(step.withOutput(String.join("\n", said)));
            }
        }
        return new Scenario(comparable(text), comparable(TranscriptStep.print(played)));
    }

    private static void requireSupported(List<TranscriptStep> steps, List<String> settings) {
        TreeSet<String> missing = new TreeSet<>();
        for (TranscriptStep step : steps)
            for (String command : step.commands())
                missing.addAll(unsupported(new CommandArguments(command), settings));
        if (!missing.isEmpty())
            throw new IllegalArgumentException(
                    "live nodes do not support "
                            + String.join(", ", missing)
                            + "; run this scenario in the simulator: capstan sim --scenario FILE");
    }

    private static List<String> unsupported(CommandArguments words, List<String> settings) {
        List<String> missing = new ArrayList<>();
        String verb = words.next("a verb");
        if (!VERBS.contains(verb)) missing.add("'" + verb + "'");
        while (verb.equals("cluster") && !words.isEmpty()) {
            String word = words.next("a setting");
            int equals = word.indexOf('=');
            if (equals > 0 && !settings.contains(word.substring(0, equals)))
                missing.add("'" + word.substring(0, equals + 1) + "'");
        }
        return missing;
    }

    private static String comparable(String transcript) {
        Matcher members = MEMBERS.matcher(transcript);
        String sorted =
                members.replaceAll(found ->
                        found.group(1)
                                + Arrays.stream(found.group(2).split(" ", -1))
                                        .sorted()
                                        .collect(Collectors.joining(" ")));
        return REFUSED.matcher(sorted).replaceAll("refused");
    }
}
