package io.capstan.mutation;

import java.lang.reflect.InvocationTargetException;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Runs seeds in the simulator until one catches the mutant. The simulator's entry point is a
/// static method:
///
/// `static String run(String protocol, String faults, String policy, String level, String workload,
/// long fromSeed, long toSeed, int operations, boolean invariantsOff)` returns
/// `{"caughtAtSeed":17,"law":"linearizability","seedsTried":17,"why":"…"}`, or
/// `"caughtAtSeed":null` if all seeds passed. It uses only JDK types, because the two sides have
/// different class loaders.
@FunctionalInterface
interface SimulatorProbe {
    /// The simulator's class with this method.
    String SIMULATOR = "io.capstan.mutation.MutantProbe";

    /// Runs what the mutant's header says; the loaded code may or may not have the defect.
    Verdict run(Mutant mutant, long fromSeed, long toSeed) throws InvalidMutant;

    /// `caughtAt` is empty if every seed passed. `law` and `why`, the beginning of the law's
    /// explanation, are then empty too.
    record Verdict(OptionalLong caughtAt, String law, String why) {
        private static final Pattern CAUGHT =
                Pattern.compile("\"caughtAtSeed\"\\s*:\\s*(null|\\d+)");
        private static final Pattern LAW = Pattern.compile("\"law\"\\s*:\\s*\"([^\"]*)\"");
        private static final Pattern WHY = Pattern.compile("\"why\"\\s*:\\s*\"([^\"]*)\"");

        static Verdict parse(String answer) throws InvalidMutant {
            Matcher caught = CAUGHT.matcher(answer);
            if (!caught.find())
                throw new InvalidMutant("the simulator returned no verdict: " + answer);
            if (caught.group(1).equals("null")) return new Verdict(OptionalLong.empty(), "", "");
            return new Verdict(
                    OptionalLong.of(Long.parseLong(caught.group(1))),
                    word(LAW, answer),
                    word(WHY, answer));
        }

        private static String word(Pattern pattern, String answer) {
            Matcher found = pattern.matcher(answer);
            return found.find() ? found.group(1) : "";
        }
    }

    /// Loads the probe class with `loader`.
    static SimulatorProbe load(ClassLoader loader, String className) {
        return (mutant, fromSeed, toSeed) -> {
            try {
                var run =
                        Class.forName(className, true, loader)
                                .getMethod(
                                        "run",
                                        String.class,
                                        String.class,
                                        String.class,
                                        String.class,
                                        String.class,
                                        long.class,
                                        long.class,
                                        int.class,
                                        boolean.class);
                return Verdict.parse(
                        (String)
                                run.invoke(
                                        null,
                                        mutant.protocol(),
                                        mutant.faults(),
                                        mutant.policy(),
                                        mutant.level(),
                                        mutant.workload(),
                                        fromSeed,
                                        toSeed,
                                        mutant.operations(),
                                        mutant.invariantsOff()));
            } catch (InvocationTargetException e) {
                throw new InvalidMutant("the run failed without a verdict: " + e.getCause());
            } catch (ReflectiveOperationException | LinkageError e) {
                throw new InvalidMutant("cannot start the simulator: " + e);
            }
        };
    }
}
