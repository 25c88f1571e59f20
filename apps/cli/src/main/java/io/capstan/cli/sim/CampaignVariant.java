package io.capstan.cli.sim;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.capstan.sim.swarm.SimulatedProtocol;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/// One line of the list of campaigns: arguments of `capstan sim`, and how many seeds make a whole
/// run.
record CampaignVariant(String campaign, int seeds, List<String> arguments) {
    private static final String EACH_POLICY = "each";

    static List<CampaignVariant> all() {
        try (InputStream list =
                requireNonNull(CampaignVariant.class.getResourceAsStream("campaigns.txt"))) {
            return new String(list.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .flatMap(CampaignVariant::parse)
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Stream<CampaignVariant> parse(String line) {
        List<String> words = List.of(line.split(" +"));
        if (words.getLast().equals(EACH_POLICY))
            return SimulatedProtocol.named(words.get(2)).policies().stream()
                    .filter(policy -> !policy.isEmpty())
                    .flatMap(policy ->
                            parse(line.substring(0, line.lastIndexOf(EACH_POLICY)) + policy));
        return Stream.of(
                new CampaignVariant(
                        words.get(0),
                        Integer.parseInt(words.get(1)),
                        words.subList(2, words.size())));
    }

    List<String> withSeeds(long first, long count) {
        return Stream.concat(
                        arguments.stream(),
                        Stream.of("--seeds", first + ".." + (first + count - 1)))
                .toList();
    }
}
