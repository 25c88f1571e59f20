package io.capstan.mutation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/// Tests that mutants are caught, missed or refused correctly.
class MutantRunnerTest {
    private static final String PATH =
            "testing/mutation/src/test/java/io/capstan/mutation/Door.java";
    private static final String OPENS_LOCKED =
            """
            rule: A locked door does not open.
            law: lock
            protocol: lock
            operations: 1
            invariants: off
            seed: 20

            --- a/%s
            +++ b/%s
            @@ -1,3 +1,3 @@
                 boolean opens() {
            -        return !locked;
            +        return true;
                 }
            """
                    .formatted(PATH, PATH);

    private final MutantRunner trials =
            new MutantRunner(
                    Path.of("../..").toAbsolutePath().normalize(),
                    MutantRunnerTest.class.getClassLoader(),
                    DoorSimulator.class.getName());

    @Test
    void aMutantIsCaughtOnItsRecordedSeedAndTheOriginalPasses() throws InvalidMutant {
        assertThat(trials.replay(mutant(OPENS_LOCKED)))
                .isInstanceOfSatisfying(
                        MutantResult.Caught.class,
                        caught -> assertThat(caught.law()).isEqualTo("lock"));
        assertThat(new Door(true).opens()).as("the running door is untouched").isFalse();
    }

    @Test
    void aSearchReportsTheFirstSeedAndTheMedian() throws InvalidMutant {
        assertThat(trials.search(mutant(OPENS_LOCKED), 1, 100, 5))
                .isInstanceOfSatisfying(
                        MutantResult.Caught.class,
                        caught -> {
                            assertThat(caught.seed()).isEqualTo(10);
                            assertThat(caught.seedsTried()).hasSize(5);
                            assertThat(caught.median()).isEqualTo(10);
                        });
    }

    @Test
    void aRecordedSeedIsReplacedOnlyIfItNoLongerCatchesTheMutant() throws InvalidMutant {
        assertThat(trials.findSeed(mutant(OPENS_LOCKED), 100))
                .hasFieldOrPropertyWithValue("seed", 20L);
        assertThat(trials.findSeed(mutant(Mutant.withSeed(OPENS_LOCKED, 19)), 100))
                .hasFieldOrPropertyWithValue("seed", 10L);
    }

    @Test
    void aMutantThatNoSeedNoticesSurvives() throws InvalidMutant {
        assertThat(trials.search(mutant(OPENS_LOCKED), 1, 9, 5))
                .isEqualTo(new MutantResult.Survived(1, 9, ""));
        assertThat(trials.replay(mutant(Mutant.withSeed(OPENS_LOCKED, 19))))
                .isEqualTo(new MutantResult.Survived(19, 19, ""));
    }

    @Test
    void theFaultsOfTheHeaderReachTheSimulator() throws InvalidMutant {
        String burning = OPENS_LOCKED.replace("protocol: lock", "protocol: lock\nfaults: fire");
        assertThat(trials.replay(mutant(burning)))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt -> assertThat(spoilt.why()).contains("no fault fire"));
    }

    @Test
    void thePolicyAndTheLevelOfTheHeaderReachTheSimulator() throws InvalidMutant {
        String corner =
                OPENS_LOCKED.replace("protocol: lock", "protocol: lock\npolicy: ajar\nlevel: low");
        assertThat(trials.replay(mutant(corner)))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt -> assertThat(spoilt.why()).contains("no door is ajar at low"));
    }

    @Test
    void aCatchByAnUnlistedLawDoesNotCount() throws InvalidMutant {
        assertThat(trials.replay(mutant(OPENS_LOCKED.replace("law: lock", "law: hinge"))))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt ->
                                assertThat(spoilt.why())
                                        .startsWith(
                                                "caught by lock, which its header does not name"));
    }

    @Test
    void aSearchReportsUnlistedLawsSeparately() throws InvalidMutant {
        assertThat(trials.search(mutant(OPENS_LOCKED.replace("law: lock", "law: hinge")), 1, 25, 1))
                .isInstanceOfSatisfying(
                        MutantResult.Survived.class,
                        survived -> assertThat(survived.otherLaws()).contains("lock at seed 10"));
    }

    @Test
    void aMutantWithoutASeedIsNotReplayedUntilOneIsRecorded() throws InvalidMutant {
        String unrecorded = OPENS_LOCKED.replaceFirst("seed: .*\n", "");
        assertThat(trials.replay(mutant(unrecorded))).isEqualTo(new MutantResult.Unrecorded());
        assertThat(trials.replay(mutant(Mutant.withSeed(unrecorded, 10))))
                .isInstanceOf(MutantResult.Caught.class);
    }

    @Test
    void aPatchThatNoLongerAppliesIsAFailure() throws InvalidMutant {
        assertThat(trials.replay(mutant(OPENS_LOCKED.replace("return !locked;", "return !shut;"))))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt -> assertThat(spoilt.why()).contains("no longer applies", PATH));
        assertThat(trials.replay(mutant(OPENS_LOCKED.replace("Door.java", "Gate.java"))))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt -> assertThat(spoilt.why()).contains("there is no"));
    }

    @Test
    void codeThatDoesNotCompileIsAFailure() throws InvalidMutant {
        assertThat(trials.replay(mutant(OPENS_LOCKED.replace("return true;", "return maybe;"))))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt -> assertThat(spoilt.why()).contains("does not compile", "maybe"));
    }

    @Test
    void codeThatThrowsIsAFailure() throws InvalidMutant {
        assertThat(
                        trials.replay(
                                mutant(
                                        OPENS_LOCKED.replace(
                                                "return true;",
                                                "throw new ArithmeticException(\"hinge\");"))))
                .isInstanceOfSatisfying(
                        MutantResult.Invalid.class,
                        spoilt -> assertThat(spoilt.why()).contains("the run failed", "hinge"));
    }

    @Test
    void missingAndUnknownHeaderFieldsAreRefused() {
        assertThatThrownBy(() -> mutant(OPENS_LOCKED.replace("rule: ", "rule_: ")))
                .isInstanceOf(InvalidMutant.class)
                .hasMessageContaining("'rule_'");
        assertThatThrownBy(() -> mutant(OPENS_LOCKED.replaceFirst("law: .*\n", "")))
                .isInstanceOf(InvalidMutant.class)
                .hasMessageContaining("lacks 'law: ...'");
        assertThatThrownBy(() -> mutant(OPENS_LOCKED.replace("seed: 20", "seed: -1")))
                .isInstanceOf(InvalidMutant.class)
                .hasMessageContaining("not a number");
        assertThatThrownBy(() -> mutant("rule: nothing\n"))
                .isInstanceOf(InvalidMutant.class)
                .hasMessageContaining("no diff");
    }

    private static Mutant mutant(String text) throws InvalidMutant {
        return Mutant.parse("opens-locked", text);
    }
}
