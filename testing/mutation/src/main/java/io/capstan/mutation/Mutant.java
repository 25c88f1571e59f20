package io.capstan.mutation;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// One deliberate defect: a unified diff with a header that says which rule it breaks and which
/// laws must catch it.
///
/// ```
/// rule: A vote leaves only after it is durable.
/// law: linearizability
/// protocol: raft
/// operations: 400
/// invariants: off
/// seed: 17
///
/// --- a/database/replication/src/main/java/io/capstan/replication/raft/Election.java
/// ...
/// ```
///
/// - `rule`: the sentence that is no longer true.
/// - `law`: the laws that may catch it, separated by commas; one is enough.
/// - `protocol`, `operations`: what the simulator runs for each seed.
/// - `faults`: the faults to inject, as in `sim --faults` (default: all).
/// - `policy`, `level`: the policy of every table and the level of every read, as in `sim --policy`
///   and `sim --level` (default: random).
/// - `workload`: as in `sim --workload`; then `level` is the isolation level. Or the path of a
///   scenario, whose `judge` must find a violation.
/// - `reshard`: `on` to split and merge shards, as in `sim --reshard`.
/// - `invariants`: `off` if a law that clients can observe must catch it, `on` if an invariant may.
/// - `seed`: a seed that has caught it, and is tried first; `./capstan mutants --record` updates it
///   (default: [#UNRECORDED]).
public record Mutant(
        String name,
        String rule,
        List<String> laws,
        String protocol,
        String faults,
        String policy,
        String level,
        String workload,
        boolean reshard,
        int operations,
        boolean invariantsOff,
        long seed,
        UnifiedDiff diff) {

    /// The seed of a mutant that no run has caught yet.
    public static final long UNRECORDED = 0;

    private static final Set<String> FIELDS =
            Set.of(
                    "rule",
                    "law",
                    "protocol",
                    "faults",
                    "policy",
                    "level",
                    "workload",
                    "reshard",
                    "operations",
                    "invariants",
                    "seed");

    /// Reads the text of `NAME.patch`.
    public static Mutant parse(String name, String text) throws InvalidMutant {
        int body = text.startsWith("--- ") ? 0 : text.indexOf("\n--- ") + 1;
        if (body == 0 && !text.startsWith("--- "))
            throw new InvalidMutant(name + ": has no diff (a line that starts with '--- ')");
        Map<String, String> header = header(name, text.substring(0, body));
        return new Mutant(
                name,
                required(name, header, "rule"),
                Arrays.stream(required(name, header, "law").split(",", -1))
                        .map(String::strip)
                        .toList(),
                required(name, header, "protocol"),
                header.getOrDefault("faults", "all"),
                header.getOrDefault("policy", ""),
                header.getOrDefault("level", ""),
                header.getOrDefault("workload", ""),
                header.containsKey("reshard") && isOn(name, header, "reshard"),
                Math.toIntExact(number(name, header, "operations")),
                !isOn(name, header, "invariants"),
                header.containsKey("seed") ? number(name, header, "seed") : UNRECORDED,
                UnifiedDiff.parse(name, text.substring(body)));
    }

    public Mutant withInvariantsOff() {
        return new Mutant(
                name,
                rule,
                laws,
                protocol,
                faults,
                policy,
                level,
                workload,
                reshard,
                operations,
                true,
                seed,
                diff);
    }

    /// The text of a mutant's file with another recorded seed.
    public static String withSeed(String text, long seed) {
        String without = text.replaceFirst("(?m)^seed:.*\\n", "");
        return without.replaceFirst("(?m)^(rule:.*)$", "$1\nseed: " + seed);
    }

    private static Map<String, String> header(String name, String text) throws InvalidMutant {
        var header = new LinkedHashMap<String, String>();
        for (String line : text.lines().filter(line -> !line.isBlank()).toList()) {
            int colon = line.indexOf(':');
            String field = colon < 0 ? line : line.substring(0, colon).strip();
            if (colon < 0 || !FIELDS.contains(field)) {
                throw new InvalidMutant(
                        name
                                + ": unknown header field '"
                                + field
                                + "'; allowed are "
                                + FIELDS.stream().sorted().toList());
            }
            header.put(field, line.substring(colon + 1).strip());
        }
        return header;
    }

    private static String required(String name, Map<String, String> header, String field)
            throws InvalidMutant {
        String value = header.getOrDefault(field, "");
        if (value.isEmpty())
            throw new InvalidMutant(name + ": the header lacks '" + field + ": ...'");
        return value;
    }

    private static long number(String name, Map<String, String> header, String field)
            throws InvalidMutant {
        String value = required(name, header, field);
        if (!value.matches("\\d{1,9}"))
            throw new InvalidMutant(name + ": '" + field + "' is not a number: " + value);
        return Long.parseLong(value);
    }

    private static boolean isOn(String name, Map<String, String> header, String field)
            throws InvalidMutant {
        String value = required(name, header, field);
        return switch (value) {
            case "on" -> true;
            case "off" -> false;
            default ->
                    throw new InvalidMutant(
                            name + ": '" + field + "' is 'on' or 'off', not " + value);
        };
    }
}
