package io.capstan.sql.nearest;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.vector.Points;

/// Estimates the scores of one query from the keys of a [VectorIndex].
///
/// With the query `q`, the centre `c` and the residual `r`, only the term `(q - c) · r` of a score
/// is unknown. It is estimated with the scaled signs in the place of `r`. The error has no bias,
/// and grows with the lengths of `q - c` and `r`.
public final class ScoreEstimates {
    /// The standard error, for a scale and a `q - c` of 1: the square root of `1 - 2 / pi`.
    private static final float ERROR = 0.603f;

    private static final int BYTE_VALUES = 256;

    private static final int MAX_LISTS = 1 << Short.SIZE;

    private final float[] point;
    private final float[] scoresOfCentres;
    private final float[] errorsOfLists;

    /// For each byte of the signs and each of its values: its part of the product with the query. A
    /// session whose shards do the work never needs it.
    private float[] productsOfBytes = {};

    private ScoreEstimates(float[] point, int lists) {
        this.point = point;
        scoresOfCentres = new float[lists];
        errorsOfLists = new float[lists];
    }

    static ScoreEstimates of(VectorIndex index, Object query) {
        float[] median = index.centres().median();
        float[] whole = index.pointOf(query);
        float[] point = VectorIndex.minus(whole, median);
        Points centres = index.centres().points();
        float[] products = centres.productsWith(point);
        float halfSquare = (float) (Points.product(point, point) / 2);
        var estimates = new ScoreEstimates(point, products.length);
        for (int list = 0; list < products.length; list++) {
            float score = halfSquare + centres.halfSquare(list) - products[list];
            estimates.scoresOfCentres[list] = score;
            estimates.errorsOfLists[list] = ERROR * (float) Math.sqrt(Math.max(0, 2 * score));
        }
        if (index.metric() == Metric.INNER_PRODUCT) {
            float withMean = (float) Points.product(whole, median);
            float[] withCentres = centres.productsWith(whole);
            for (int list = 0; list < products.length; list++)
                estimates.scoresOfCentres[list] = -withMean - withCentres[list];
        }
        return estimates;
    }

    /// Only what the entries of these lists need.
    void write(int[] lists, WireWriter out) {
        out.varint(point.length).varint(scoresOfCentres.length);
        for (float element : point) out.i32(Float.floatToIntBits(element));
        for (int list : lists)
            out.varint(list)
                    .i32(Float.floatToIntBits(scoresOfCentres[list]))
                    .i32(Float.floatToIntBits(errorsOfLists[list]));
    }

    static ScoreEstimates read(WireReader in) {
        int width = in.varintAsInt();
        int lists = in.varintAsInt();
        if (width > VectorIndex.MAX_DIMENSIONS || width % Long.SIZE != 0 || lists > MAX_LISTS)
            throw new MalformedDataException("no vector index has such a shape");
        var estimates = new ScoreEstimates(new float[width], lists);
        for (int i = 0; i < width; i++) estimates.point[i] = Float.intBitsToFloat(in.i32());
        while (in.remaining() > 0) {
            int list = in.varintAsInt();
            estimates.scoresOfCentres[list] = Float.intBitsToFloat(in.i32());
            estimates.errorsOfLists[list] = Float.intBitsToFloat(in.i32());
        }
        return estimates;
    }

    private static float[] productsOfBytes(float[] point) {
        float[] products = new float[point.length / Byte.SIZE * BYTE_VALUES];
        for (int from = 0, at = 0; from < point.length; from += Byte.SIZE, at += BYTE_VALUES) {
            for (int bit = 0; bit < Byte.SIZE; bit++) products[at] -= point[from + bit];
            for (int bit = 0; bit < Byte.SIZE; bit++)
                for (int lower = 0; lower < 1 << bit; lower++)
                    products[at + (1 << bit) + lower] =
                            products[at + lower] + 2 * point[from + bit];
        }
        return products;
    }

    /// At most.
    long sizeBytes() {
        return Float.BYTES
                * ((long) point.length / Byte.SIZE * BYTE_VALUES + 2L * scoresOfCentres.length);
    }

    float ofCentre(int list) {
        return scoresOfCentres[list];
    }

    /// No number if the arithmetic has overflowed.
    float of(Bytes key) {
        if (productsOfBytes.length == 0) productsOfBytes = productsOfBytes(point);
        float product = 0;
        for (int at = 0, word = VectorIndex.SIGNS_AT;
                at < productsOfBytes.length;
                word += Long.BYTES) {
            long signs = key.longAt(word);
            float ofWord = 0;
            for (int i = 0; i < Long.BYTES; i++, at += BYTE_VALUES, signs >>>= Byte.SIZE)
                ofWord += productsOfBytes[at + (int) (signs & 0xff)];
            product += ofWord;
        }
        return scoresOfCentres[VectorIndex.listOf(key)]
                + Float.intBitsToFloat(key.intAt(VectorIndex.OFFSET_AT))
                - scaleOf(key) * product;
    }

    float standardErrorOf(Bytes key) {
        return scaleOf(key) * errorsOfLists[VectorIndex.listOf(key)];
    }

    private static float scaleOf(Bytes key) {
        return Float.intBitsToFloat(key.intAt(VectorIndex.SCALE_AT));
    }
}
