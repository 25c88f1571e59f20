package io.capstan.verify.live.soak;

import io.capstan.client.net.Address;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.ClientBuilder;
import io.capstan.verify.live.wire.Frontend;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/// The clients of `scripts/bench/soak.sh`. Arguments: seconds, accounts, its `PACE`, and the nodes'
/// addresses for the native port, SQL, CQL, DynamoDB and etcd.
///
/// It prints lines of a Unix time, `rate`, a port and its steps per second.
public final class SoakLoad {
    private static final int SAMPLE_SECONDS = 10;
    private static final int TRIAL_PARTS = 15;

    private SoakLoad() {}

    public static void main(String[] words) throws InterruptedException {
        Map<Frontend, List<Address>> ports = new EnumMap<>(Frontend.class);
        int next = 4;
        for (Frontend frontend :
                List.of(Frontend.SQL, Frontend.CQL, Frontend.DYNAMODB, Frontend.ETCD))
            ports.put(frontend, Address.parseAll(words[next++]));
        ClientBuilder builder = CapstanClient.builder();
        Address.parseAll(words[3]).forEach(node -> builder.contact(node.toString()));
        try (CapstanClient client = builder.build()) {
            var load =
                    new MixedLoad(
                            client,
                            ports,
                            Integer.parseInt(words[1]),
                            why -> print("failure " + why));
            Duration length = Duration.ofSeconds(Long.parseLong(words[0]));
            long pace = Long.parseLong(words[2].replace("%", ""));
            if (words[2].endsWith("%")) startAtShare(load, pace / 100.0, length.dividedBy(4));
            else load.start(Duration.ofMillis(pace));
            print("begin");
            for (long left = length.toSeconds(); left > 0; left -= SAMPLE_SECONDS) {
                Thread.sleep(Duration.ofSeconds(SAMPLE_SECONDS));
                load.takeSteps()
                        .forEach((port, steps) ->
                                print("rate " + port + " " + (double) steps / SAMPLE_SECONDS));
            }
            load.stop();
            load.verify();
        }
    }

    /// Runs without pauses for `trial`, and then holds each port to a share of its rate in the
    /// trial's best part. After a load, the nodes compile and compact for minutes.
    private static void startAtShare(MixedLoad load, double share, Duration trial)
            throws InterruptedException {
        Duration counted = trial.dividedBy(TRIAL_PARTS);
        load.start(Duration.ZERO);
        List<Map<String, Long>> parts = new ArrayList<>();
        while (parts.size() < TRIAL_PARTS) {
            Thread.sleep(counted);
            parts.add(load.takeSteps());
        }
        Map<String, Long> best =
                Collections.max(
                        parts,
                        Comparator.comparingLong(
                                part -> part.values().stream().mapToLong(Long::longValue).sum()));
        best.forEach((port, steps) -> {
            if (steps == 0)
                throw new IllegalStateException(port + ": no step succeeded in " + counted);
            double rate = 1000.0 * steps / counted.toMillis();
            print("sustained " + port + " " + rate);
            load.holdRate(port, share * rate);
        });
    }

    @SuppressWarnings("SystemOut") // The script reads it.
    private static void print(String line) {
        System.out.println(Instant.now().getEpochSecond() + " " + line);
    }
}
