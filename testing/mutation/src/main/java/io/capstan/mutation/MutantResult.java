package io.capstan.mutation;

import java.util.List;

/// The result of running one mutant.
public sealed interface MutantResult {
    /// A law that the mutant names caught it. `tries`: for each catch, the number of seeds it took;
    /// never empty. `aside`: catches by other laws, for people to read.
    record Caught(long seed, String law, List<Long> seedsTried, String otherLaws)
            implements MutantResult {
        public Caught {
            if (seedsTried.isEmpty())
                throw new IllegalArgumentException("a catch takes at least one seed");
            seedsTried = seedsTried.stream().sorted().toList();
        }

        /// The median number of seeds per catch.
        public long median() {
            return seedsTried.get((seedsTried.size() - 1) / 2);
        }
    }

    /// No law that the mutant names caught it with these seeds: the simulator cannot detect this
    /// defect, or other laws catch it first (`aside`).
    record Survived(long fromSeed, long toSeed, String otherLaws) implements MutantResult {}

    /// The mutant has no recorded seed to replay.
    record Unrecorded() implements MutantResult {}

    /// The mutant could not run, for this reason.
    record Invalid(String why) implements MutantResult {}
}
