package io.capstan.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.DirectoryOptions;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every choice that a refusal offers is accepted, with all protocols and mixes of their options.
class NearestPolicyTest {
    private static final int CASES = Integer.getInteger("policy.cases", 600);

    /// For each option, some valid values and some that never are.
    private static final Map<String, String> VALUES =
            options(
                    """
                            replication=rafd replicas=0|1|2|3|4|5|6|7|9|12|x shards=0|1|4 durability=memory
                    max_bytes=1B|1MiB|x eviction=fifo|x
                            partitioning=hash|range|directory|x version_age=1ms|1h commit_wait=on|x
                            consistency=linearizable|bounded(5s)|causal|eventual|x
                            consistency_floor=linearizable|bounded(1s)|causal|eventual|x
                            read_quorum=one|all|local_majority|4 write_quorum=one|all|local_majority|4|x
                            conflict=lww|siblings|crdt|x ttl=1ms|1h sloppy=on|x conditional=on
                            phase_one_quorum=0|1|2|5|majority|all phase_two_quorum=1|2|4|majority|auto
                            grid_columns=1|2|3|5 ack=sync|semi_sync|async|x min_in_sync=0|1|3|5
                    """);

    private final Random random = new Random(1);

    private static Map<String, String> options(String text) {
        Map<String, String> options = new TreeMap<>();
        for (String pair : text.strip().split("\\s+", -1))
            options.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        return options;
    }

    private static PolicyCheck create(Map<String, String> options) {
        return DirectoryOptions.parse(options, Protocols.REGISTRY);
    }

    @Test
    @Tag("slow")
    void everyAdviceIsAcceptedWhenItIsFollowed() {
        assertThat(VALUES).containsOnlyKeys(Protocols.REGISTRY.optionNames());
        for (int i = 0; i < CASES; i++) {
            String protocol = pick(Protocols.REGISTRY.names());
            Map<String, String> options = draw(protocol);
            options.putIfAbsent("replication", protocol);
            TablePolicy table = follow(options, NearestPolicyTest::create);
            follow(draw(protocol), changes -> Protocols.REGISTRY.alter(table, changes));
        }
    }

    private Map<String, String> draw(String protocol) {
        List<String> names = new ArrayList<>(VALUES.keySet());
        for (var own : Protocols.REGISTRY.named(protocol).orElseThrow().options())
            names.addAll(List.of(own.name(), own.name(), own.name(), "replicas"));
        Map<String, String> options = new TreeMap<>();
        for (int left = 1 + random.nextInt(4); left > 0; left--) {
            String name = pick(names);
            options.put(name, pick(Arrays.asList(VALUES.getOrDefault(name, "").split("\\|", -1))));
        }
        return options;
    }

    private String pick(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }

    private static TablePolicy follow(
            Map<String, String> options, Function<Map<String, String>, PolicyCheck> rules) {
        PolicyCheck check = rules.apply(options);
        if (check instanceof PolicyCheck.Refused refused)
            for (String choice : refused.nearest().split(", or ", -1)) {
                check = rules.apply(new PolicyCheck.Refused("", choice).appliedTo(options));
                assertThat(check)
                        .as("%s: %s", options, refused)
                        .isInstanceOf(PolicyCheck.Accepted.class);
            }
        return check.orElseThrow();
    }

    @Test
    void anAlterationIsAdvisedWhatCanChange() {
        TablePolicy paxos =
                create(options("replication=paxos replicas=5 phase_two_quorum=4")).orElseThrow();
        TablePolicy sync = create(options("replication=primary_backup")).orElseThrow();

        assertThat(Protocols.REGISTRY.alter(paxos, options("replicas=3")).toString())
                .endsWith("setting: replicas=4");
        assertThat(Protocols.REGISTRY.alter(sync, options("ack=async")).toString())
                .contains("what kind of table")
                .endsWith("setting: ack=sync");
    }

    @Test
    void aClientThatDoesNotKnowTheProtocolGetsItsDefaults() {
        for (String protocol : Protocols.REGISTRY.names()) {
            Map<String, String> options = options("replication=" + protocol);
            if (create(options) instanceof PolicyCheck.Refused refused)
                options = refused.appliedTo(options);
            TablePolicy draft = PolicyOptions.draft(options).orElseThrow();

            assertThat(create(PolicyOptions.ofRequest(draft, false)).orElseThrow())
                    .isEqualTo(create(options).orElseThrow());
        }
    }
}
