package io.capstan.core.consistency;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Invariant;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.sample.RandomValues;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LevelChoiceTest {
    @Test
    void levelsAfterElseAreFallbacks() {
        LevelChoice choice = parsed("linearizable else bounded(5s) ELSE Eventual");
        assertThat(choice.first()).isEqualTo(Consistency.LINEARIZABLE);
        assertThat(choice.fallbacks())
                .containsExactly(
                        new Consistency.Bounded(Duration.ofSeconds(5)), Consistency.EVENTUAL);
        assertThat(choice).hasToString("linearizable else bounded(5s) else eventual");
    }

    @Test
    void everyLevelIsParsedFromItsText() {
        RandomValues samples = new RandomValues(new Randomness(1));
        for (int i = 0; i < 2_000; i++) {
            Consistency level = samples.draw(Consistency.class);
            assertThat(LevelChoice.parseLevel(level.toString()))
                    .isEqualTo(new ParseResult.Value<>(level));
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "strong | unknown consistency level 'strong'; the levels are linearizable, bounded(5s)",
                "\"\" | unknown consistency level ''",
                "bounded | needs a staleness bound; write bounded(5s)",
                "bounded(5) | '5' is not a duration; write a number and a unit",
                "bounded(-5s) | '-5s' is not a duration",
                "bounded(400d) | allows a year or more; use eventual instead",
                "bounded(999999999999999d) | is too long; the longest duration is 100 years",
                "eventual else | unknown consistency level 'eventual else'",
                "eventual else causal | causal is not weaker than the level before it",
                "causal else causal | causal is not weaker than the level before it",
                "linearizable else bounded(1s) else bounded(2s) else bounded(3s) else eventual"
                        + " | 5 consistency levels given; at most 4 are allowed"
            })
    void anInvalidLevelSaysWhatIsValid(String text, String message) {
        assertThat(LevelChoice.parse(text))
                .isInstanceOfSatisfying(
                        ParseResult.Invalid.class,
                        mistake -> assertThat(mistake.message()).contains(message));
    }

    @Test
    void aFallbackMustBeWeakerThanTheLevelBeforeIt() {
        assertThat(parsed("bounded(1s) else bounded(5s)").levels()).hasSize(2);
        for (String aside :
                List.of(
                        "causal else bounded(1s)",
                        "bounded(1s) else causal",
                        "read_your_writes else monotonic_reads",
                        "linearizable else linearizable"))
            assertThat(LevelChoice.parse(aside)).isInstanceOf(ParseResult.Invalid.class);
        assertThat(LevelChoice.of(List.of())).isInstanceOf(ParseResult.Invalid.class);
    }

    @Test
    void aChoiceFromWeakToStrongCannotBeCreated() {
        assertThatThrownBy(() -> new LevelChoice(List.of(Consistency.EVENTUAL, Consistency.CAUSAL)))
                .isInstanceOf(Invariant.Violation.class);
        assertThatThrownBy(() -> new LevelChoice(List.of()))
                .isInstanceOf(Invariant.Violation.class);
    }

    private static LevelChoice parsed(String text) {
        return switch (LevelChoice.parse(text)) {
            case ParseResult.Value<LevelChoice>(LevelChoice choice) -> choice;
            case ParseResult.Invalid<LevelChoice>(String message) ->
                    throw new AssertionError(message);
        };
    }
}
