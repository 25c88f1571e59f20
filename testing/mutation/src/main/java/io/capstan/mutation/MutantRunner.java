package io.capstan.mutation;

import io.capstan.mutation.SimulatorProbe.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Runs mutants: patches the sources below `root` in memory, compiles them, and runs the simulator
/// on them.
///
/// Has no mutable state, so several threads may share one.
public final class MutantRunner {
    /// The number of catches for a median; a search stops there even if seeds are left.
    public static final int CATCHES_FOR_MEDIAN = 5;

    private final Path root;
    private final ClassLoader capstan;
    private final String probe;

    /// `capstan` loads the built classes; `probe` is the name of the class described at
    /// [SimulatorProbe].
    MutantRunner(Path root, ClassLoader capstan, String probe) {
        this.root = root;
        this.capstan = capstan;
        this.probe = probe;
    }

    /// Creates a runner for the sources below `root` with the simulator of the running command.
    public static MutantRunner of(Path root) {
        return new MutantRunner(
                root, MutantRunner.class.getClassLoader(), SimulatorProbe.SIMULATOR);
    }

    /// Replays the recorded seed. A law that the mutant names must catch it, and the original code
    /// must pass the same run.
    public MutantResult replay(Mutant mutant) {
        if (mutant.seed() == Mutant.UNRECORDED) return new MutantResult.Unrecorded();
        try {
            Verdict verdict = compileProbe(mutant).run(mutant, mutant.seed(), mutant.seed());
            if (verdict.caughtAt().isEmpty())
                return new MutantResult.Survived(mutant.seed(), mutant.seed(), "");
            if (!mutant.laws().contains(verdict.law())) {
                return new MutantResult.Invalid(
                        "caught by "
                                + verdict.law()
                                + ", which its header does not name: "
                                + verdict.why());
            }
            return unlessOriginalFails(
                    mutant, new MutantResult.Caught(mutant.seed(), verdict.law(), List.of(1L), ""));
        } catch (InvalidMutant e) {
            return new MutantResult.Invalid(String.valueOf(e.getMessage()));
        }
    }

    /// Finds a seed that catches it: the recorded one if its replay still passes, otherwise the
    /// first one up to `toSeed` that catches the mutant.
    public MutantResult findSeed(Mutant mutant, long toSeed) {
        if (replay(mutant) instanceof MutantResult.Caught caught) return caught;
        MutantResult found = search(mutant, 1, toSeed, 1);
        try {
            return found instanceof MutantResult.Caught caught
                    ? unlessOriginalFails(mutant, caught)
                    : found;
        } catch (InvalidMutant e) {
            return new MutantResult.Invalid(String.valueOf(e.getMessage()));
        }
    }

    private MutantResult unlessOriginalFails(Mutant mutant, MutantResult.Caught caught)
            throws InvalidMutant {
        Verdict original =
                SimulatorProbe.load(capstan, probe, root).run(mutant, caught.seed(), caught.seed());
        return original.caughtAt().isEmpty()
                ? caught
                : new MutantResult.Invalid(
                        "the original code fails seed "
                                + caught.seed()
                                + " too, by "
                                + original.law()
                                + "; fix that first");
    }

    /// Runs seeds `fromSeed` to `toSeed`, continuing after each catch until there are `enough` for
    /// a median. Catches by laws that the mutant does not name are reported, but do not count.
    public MutantResult search(Mutant mutant, long fromSeed, long toSeed, int enough) {
        try {
            SimulatorProbe broken = compileProbe(mutant);
            var found = new CatchCounts(mutant);
            long from = fromSeed;
            while (from <= toSeed && found.catches() < enough) {
                Verdict verdict = broken.run(mutant, from, toSeed);
                if (verdict.caughtAt().isEmpty()) break;
                long seed = verdict.caughtAt().getAsLong();
                found.add(seed, seed - from + 1, verdict);
                from = seed + 1;
            }
            return found.result(fromSeed, toSeed);
        } catch (InvalidMutant e) {
            return new MutantResult.Invalid(String.valueOf(e.getMessage()));
        }
    }

    /// Applies and compiles a mutant without running it; returns its class files by class name.
    public Map<String, byte[]> compile(Mutant mutant) throws InvalidMutant {
        return MutantCompiler.compile(mutant.name(), patchSources(mutant));
    }

    private SimulatorProbe compileProbe(Mutant mutant) throws InvalidMutant {
        return SimulatorProbe.load(new MutantClassLoader(compile(mutant), capstan), probe, root);
    }

    /// The texts of the files that the mutant changes, by path.
    Map<String, String> patchSources(Mutant mutant) throws InvalidMutant {
        var sources = new LinkedHashMap<String, String>();
        for (UnifiedDiff.Change change : mutant.diff().changes()) {
            sources.put(
                    change.path(),
                    UnifiedDiff.apply(mutant.name(), change, source(mutant, change.path())));
        }
        return sources;
    }

    private String source(Mutant mutant, String path) throws InvalidMutant {
        Path file = root.resolve(path).normalize();
        if (!file.startsWith(root))
            throw new InvalidMutant(mutant.name() + ": " + path + " is outside the sources");
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new InvalidMutant(mutant.name() + ": no longer applies: there is no " + path);
        }
    }
}
