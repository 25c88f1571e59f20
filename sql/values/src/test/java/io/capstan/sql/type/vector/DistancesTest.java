package io.capstan.sql.type.vector;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/// Indexes and generated columns store distances, so their bits are a stored format.
final class DistancesTest {
    /// If this test fails, change the code and not the test.
    @Test
    void theBitsOfADistanceNeverChange() {
        assertThat(measures(VectorKind.VECTOR))
                .containsExactly(
                        42.215800692690884,
                        1351.0269775390625,
                        866.1080932617188,
                        0.5071062865394937,
                        41.87048281220391);
    }

    @Test
    void sparseVectorsHaveTheDistancesOfTheirDenseForms() {
        assertThat(measures(VectorKind.SPARSEVEC)).isEqualTo(measures(VectorKind.VECTOR));
    }

    @Test
    void termsAreAddedByAscendingIndex() {
        Vector ones = VectorParser.parse(VectorKind.VECTOR, "[1,1,1]");
        Vector smallLast = VectorParser.parse(VectorKind.VECTOR, "[1e30,-1e30,1]");
        Vector smallFirst = VectorParser.parse(VectorKind.VECTOR, "[1,1e30,-1e30]");
        assertThat(Distances.innerProduct(smallLast, ones)).isEqualTo(1);
        assertThat(Distances.innerProduct(smallFirst, ones)).isZero();
    }

    private static List<Double> measures(VectorKind kind) {
        Vector a = embedding(kind, 7);
        Vector b = embedding(kind, 31);
        return List.of(
                Distances.euclidean(a, b),
                Distances.taxicab(a, b),
                Distances.innerProduct(a, b),
                Distances.cosine(a, b),
                a.norm());
    }

    private static Vector embedding(VectorKind kind, int step) {
        float[] elements = new float[1536];
        for (int i = 0; i < elements.length; i++) elements[i] = (i * step % 97 - 20) / 37f;
        return Vector.of(kind, elements);
    }
}
