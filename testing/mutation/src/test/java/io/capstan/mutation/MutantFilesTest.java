package io.capstan.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.invariant.ViolationCollector;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks all of the repository's mutants, as far as that is cheap. `./capstan mutants` checks that
/// each compiles and is caught.
class MutantFilesTest {
    private static final Path ROOT = Path.of("../..").toAbsolutePath().normalize();

    @Test
    void noTwoMutantsBreakTheSameRule() throws Exception {
        var rules = new ArrayList<String>();
        for (Path patch : patches()) rules.add(read(patch).rule());
        assertThat(rules).doesNotHaveDuplicates();
    }

    @Test
    void everyMutantNamesLawsThatTheSimulatorHas() throws Exception {
        for (Path patch : patches())
            assertThat(ViolationCollector.ALL).as("%s", patch).containsAll(read(patch).laws());
    }

    @Test
    void everyMutantStillAppliesAndHasASeed() throws Exception {
        MutantRunner runner = MutantRunner.of(ROOT);
        for (Path patch : patches()) {
            Mutant mutant = read(patch);
            assertThat(runner.patchSources(mutant)).as(mutant.name()).isNotEmpty();
            assertThat(mutant.seed()).as(mutant.name()).isNotEqualTo(Mutant.UNRECORDED);
        }
    }

    private static Mutant read(Path patch) throws IOException, InvalidMutant {
        return Mutant.parse(patch.getFileName().toString(), Files.readString(patch));
    }

    private static List<Path> patches() throws IOException {
        try (Stream<Path> files = Files.list(ROOT.resolve("testing/mutants"))) {
            return files.filter(file -> file.toString().endsWith(".patch")).sorted().toList();
        }
    }
}
