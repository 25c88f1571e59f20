package io.capstan.kernel.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DeletedRowsTest {
    private final Randomness random = new Randomness(1);

    private Cell anyRange() {
        int from = random.below(8);
        Bytes until = random.chance(0.2) ? Bytes.EMPTY : Bytes.ofLong(from + random.between(1, 4));
        return Cell.rangeDeletion(Bytes.ofLong(from), until, random.below(5));
    }

    private static Stream<Bytes> rows() {
        return IntStream.range(0, 13).mapToObj(Bytes::ofLong);
    }

    private static boolean replaces(Cell outer, Cell inner) {
        return !outer.equals(inner)
                && outer.timestamp() >= inner.timestamp()
                && rows().filter(inner::deletesRow).allMatch(outer::deletesRow);
    }

    @Test
    void theResultsAreThoseOfLookingAtEveryRange() {
        for (int round = 0; round < 200; round++) {
            List<Cell> all = Stream.generate(this::anyRange).limit(8).toList();
            Cells kept = Cells.of(all);
            assertThat(kept.all())
                    .hasSameElementsAs(
                            all.stream()
                                    .filter(inner ->
                                            all.stream().noneMatch(outer -> replaces(outer, inner)))
                                    .toList());
            var index = new DeletedRows(kept.all());
            rows().forEach(row ->
                    assertThat(index.positionFor(row))
                            .isEqualTo(kept.all().indexOf(kept.deletionOfRow(row))));
        }
    }
}
