package io.capstan.sql.nearest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.schema.CatalogCodec;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.VectorCentres;
import io.capstan.sql.type.vector.Centres;
import io.capstan.sql.type.vector.DenseVector;
import io.capstan.sql.type.vector.Distances;
import io.capstan.sql.type.vector.VectorKind;
import java.util.List;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The stored bytes of vector indexes, and what a search can tell from them.
final class VectorKeysTest {
    private static final int LISTS = 20;

    private final Randomness random = new Randomness(1);

    @Test
    void aKeyKeepsItsBytes() {
        var vector = DenseVector.of(VectorKind.VECTOR, new float[] {1, -2, 0.5f});
        assertThat(index(Metric.EUCLIDEAN, 3, Centres.origin(64)).keyOf(vector).hex())
                .isEqualTo("000000070000402800003ebd5bb83da353fa6f527409");
    }

    @ParameterizedTest
    @CsvSource({"EUCLIDEAN, 2374848252", "COSINE, 3989705738", "INNER_PRODUCT, 419292773"})
    void theKeysOfManyListsKeepTheirBytes(Metric metric, long expectedChecksum) {
        VectorIndex index = index(metric, 150, centres(192));
        var checksum = new CRC32();
        for (int i = 0; i < 2000; i++) index.keyOf(vector(150)).addTo(checksum);
        assertThat(checksum.getValue()).isEqualTo(expectedChecksum);
    }

    @Test
    void theCatalogKeepsTheCentres() {
        var entry = new VectorCentres(7, 5, centres(64));
        Bytes stored = CatalogCodec.encode(entry);
        assertThat(stored.hex()).startsWith("01075405");
        assertThat(CatalogCodec.decode(stored)).isEqualTo(entry);
    }

    @ParameterizedTest
    @CsvSource({"EUCLIDEAN, 3, 64", "COSINE, 384, 384", "INNER_PRODUCT, 900, 960"})
    void anEstimateHasNoBiasAndKnowsItsError(Metric metric, int dimensions, int width) {
        VectorIndex index = index(metric, dimensions, centres(width));
        int pairs = 500;
        double sum = 0;
        double squares = 0;
        for (int i = 0; i < pairs; i++) {
            DenseVector row = vector(dimensions);
            DenseVector query = vector(dimensions);
            var estimates = ScoreEstimates.of(index, query);
            Bytes key = index.keyOf(row);
            double error = estimates.of(key) - metric.scoreOf(distance(metric, row, query));
            sum += error / estimates.standardErrorOf(key);
            squares += Math.pow(error / estimates.standardErrorOf(key), 2);
        }
        assertThat(sum / pairs).isCloseTo(0, within(0.2));
        assertThat(Math.sqrt(squares / pairs)).isBetween(0.3, 1.2);
    }

    private static double distance(Metric metric, DenseVector row, DenseVector query) {
        return switch (metric) {
            case EUCLIDEAN, HAMMING -> Distances.euclidean(row, query);
            case COSINE -> Distances.cosine(row, query);
            case INNER_PRODUCT -> -Distances.innerProduct(row, query);
        };
    }

    private DenseVector vector(int dimensions) {
        float[] elements = new float[dimensions];
        for (int i = 0; i < dimensions; i++) elements[i] = (float) (random.nextDouble() - 0.4);
        return DenseVector.of(VectorKind.VECTOR, elements);
    }

    /// Written by hand, because the choice of centres may change.
    private Centres centres(int width) {
        WireWriter out = new WireWriter().i32(width);
        for (int i = 0; i < width; i++) out.i32(Float.floatToIntBits(random.below(10) / 1000f));
        for (int list = 0; list < LISTS; list++) {
            out.i32(100).i32(Float.floatToIntBits(0.0001f));
            for (int i = 0; i < width; i++) out.u8(random.below(256));
        }
        return new Centres(out.take());
    }

    private static VectorIndex index(Metric metric, int dimensions, Centres centres) {
        var definition =
                new IndexDefinition(
                        1, "near", IndexDefinition.Kind.PLAIN, 0, 7, List.of(), null, true);
        return new VectorIndex(definition, metric, dimensions, centres);
    }
}
