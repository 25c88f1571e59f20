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

/// Checks the headers of the repository's mutants. `./capstan mutants` checks that each applies,
/// compiles and is caught.
class MutantFilesTest {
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

    private static Mutant read(Path patch) throws IOException, InvalidMutant {
        return Mutant.parse(patch.getFileName().toString(), Files.readString(patch));
    }

    private static List<Path> patches() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("../../testing/mutants"))) {
            return files.filter(file -> file.toString().endsWith(".patch")).sorted().toList();
        }
    }
}
