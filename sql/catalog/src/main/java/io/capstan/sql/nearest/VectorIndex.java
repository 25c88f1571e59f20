package io.capstan.sql.nearest;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.VectorCentres;
import io.capstan.sql.type.BitString;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.vector.Centres;
import io.capstan.sql.type.vector.DenseVector;
import io.capstan.sql.type.vector.Points;
import io.capstan.sql.type.vector.Rotation;
import java.util.Optional;

/// Computes the keys of an `hnsw` or `ivfflat` index. A row belongs to the list of its nearest
/// centre, and its key describes the way from there to the row, the *residual*:
///
/// | bytes | holds |
/// | --- | --- |
/// | 4 | the storage id |
/// | 2 | the number of the list |
/// | 4 | the *offset*: the part of an estimated score that does not depend on the query |
/// | 4 | the *scale*: the residual is taken to be its signs times this |
/// | width / 8 | the signs of the residual |
///
/// The key of the row follows. A deletion computes the key again, so the arithmetic is a stored
/// format. Gao and Long, RaBitQ (SIGMOD 2024).
public record VectorIndex(
        IndexDefinition definition, Metric metric, int dimensions, Centres centres) {
    /// Only strings of bits can have more. Their searches stay exact.
    static final int MAX_DIMENSIONS = 4096;

    static final int LIST_AT = StorageKeys.PREFIX_BYTES;
    static final int OFFSET_AT = LIST_AT + Short.BYTES;
    static final int SCALE_AT = OFFSET_AT + Float.BYTES;
    static final int SIGNS_AT = SCALE_AT + Float.BYTES;

    /// Empty for any other index, and for one that has no entries because its searches are exact.
    public static Optional<VectorIndex> of(
            TableDefinition table, IndexDefinition index, SqlType keyType, SqlCatalog catalog) {
        int dimensions = keyType.base().typmod();
        if (!index.method().isApproximate()
                || !suits(table)
                || dimensions < 1
                || dimensions > MAX_DIMENSIONS) return Optional.empty();
        int width = Rotation.widthFor(dimensions);
        // A column that has only nulls can get other dimensions without new storage.
        Centres centres =
                catalog.object(VectorCentres.class, index.storageId())
                        .map(VectorCentres::centres)
                        .filter(stored -> stored.width() == width)
                        .orElseGet(() -> Centres.origin(width));
        return Metric.of(index.parts().getFirst().operatorClass())
                .map(metric -> new VectorIndex(index, metric, dimensions, centres));
    }

    /// The entries need transactions and ranges.
    public static boolean suits(TableDefinition table) {
        return !table.hasCells() && table.storage().keyspace().forIndexes().ordered();
    }

    /// False if its distances are no numbers, so that only an exact search can place it.
    public boolean hasPoint(Object value) {
        return value instanceof DenseVector vector
                ? vector.dimensions() == dimensions
                        && (metric != Metric.COSINE || vector.norm() > 0)
                : ((BitString) value).length() == dimensions;
    }

    /// Rotated, and not yet relative to the median.
    public float[] pointOf(Object value) {
        float[] elements = new float[dimensions];
        if (value instanceof DenseVector vector) {
            double length = metric == Metric.COSINE ? vector.norm() : 1;
            for (int i = 0; i < dimensions; i++) elements[i] = (float) (vector.element(i) / length);
        } else {
            for (int i = 0; i < dimensions; i++) elements[i] = ((BitString) value).isSet(i) ? 1 : 0;
        }
        return Rotation.apply(elements);
    }

    /// Without the key of the row. The value must have a point.
    public Bytes keyOf(Object value) {
        float[] median = centres.median();
        float[] point = minus(pointOf(value), median);
        int list = centres.points().nearestTo(point);
        float[] centre = centres.centre(list);
        float[] residual = minus(point, centre);
        long[] signs = new long[residual.length / Long.SIZE];
        double taxicab = 0;
        double centreBySigns = 0;
        for (int i = 0; i < residual.length; i++) {
            boolean isPositive = residual[i] > 0;
            signs[i / Long.SIZE] |= (isPositive ? 1L : 0L) << i;
            taxicab += Math.abs(residual[i]);
            centreBySigns += isPositive ? centre[i] : -centre[i];
        }
        double square = Points.product(residual, residual);
        double scale = taxicab == 0 ? 0 : square / taxicab;
        double exact =
                metric == Metric.INNER_PRODUCT
                        ? -Points.product(median, residual) - Points.product(centre, residual)
                        : square / 2;
        WireWriter out =
                new WireWriter(SIGNS_AT + Long.BYTES * signs.length)
                        .raw(startOf(list))
                        .i32(Float.floatToIntBits((float) (exact + scale * centreBySigns)))
                        .i32(Float.floatToIntBits((float) scale));
        for (long word : signs) out.i64(word);
        return out.take();
    }

    static float[] minus(float[] left, float[] right) {
        float[] difference = new float[left.length];
        for (int i = 0; i < left.length; i++) difference[i] = left[i] - right[i];
        return difference;
    }

    KeyRange rangeOf(int list) {
        return new KeyRange(startOf(list), startOf(list + 1));
    }

    static int listOf(Bytes key) {
        return key.intAt(LIST_AT) >>> Short.SIZE;
    }

    private Bytes startOf(int list) {
        return new WireWriter(OFFSET_AT).i32(definition.storageId()).lowBytes(list, 2).take();
    }
}
