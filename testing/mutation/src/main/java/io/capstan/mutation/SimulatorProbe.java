package io.capstan.mutation;

import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/// Runs seeds in the simulator until one catches the mutant. The simulator's entry point is a
/// static method like [MutantProbe#run]. It uses only JDK types, because the two sides have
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
        static Verdict of(List<?> answer) {
            if (answer.isEmpty()) return new Verdict(OptionalLong.empty(), "", "");
            return new Verdict(
                    OptionalLong.of(Long.parseLong((String) answer.get(0))),
                    (String) answer.get(1),
                    (String) answer.get(2));
        }
    }

    /// Loads the probe class with `loader`. The paths of scenarios begin at `root`.
    static SimulatorProbe load(ClassLoader loader, String className, Path root) {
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
                                        boolean.class,
                                        long.class,
                                        long.class,
                                        int.class,
                                        boolean.class);
                return Verdict.of(
                        (List<?>)
                                run.invoke(
                                        null,
                                        mutant.protocol(),
                                        mutant.faults(),
                                        mutant.policy(),
                                        mutant.level(),
                                        mutant.workload().endsWith(MutantProbe.SCENARIO)
                                                ? root.resolve(mutant.workload()).toString()
                                                : mutant.workload(),
                                        mutant.reshard(),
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
