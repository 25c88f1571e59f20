package io.capstan.mutation;

import java.util.List;

/// A stand-in for the simulator that tests doors. Only every tenth seed locks the door, so catching
/// a broken lock takes ten seeds.
public final class DoorSimulator {
    private DoorSimulator() {}

    public static List<String> run(
            String protocol,
            String faults,
            String policy,
            String level,
            String workload,
            boolean reshard,
            long fromSeed,
            long toSeed,
            int operations,
            boolean invariantsOff) {
        if (!faults.equals("all")) throw new IllegalArgumentException("no fault " + faults);
        if (!(policy + level).isEmpty())
            throw new IllegalArgumentException("no door is " + policy + " at " + level);
        for (long seed = fromSeed; seed <= toSeed; seed++) {
            boolean locked = seed % 10 == 0;
            if (new Door(locked).opens() == locked)
                return List.of(Long.toString(seed), protocol, "");
        }
        return List.of();
    }
}
