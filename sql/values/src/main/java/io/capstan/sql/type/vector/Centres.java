package io.capstan.sql.type.vector;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The points around which a vector index groups its rows into *lists*. They are
/// [rotated][Rotation], and relative to the median of the rows. It is immutable.
///
/// The stored form has the width, the median, and for each centre the expected rows of its list, a
/// scale, and one byte for each dimension. That rounded centre is the real one.
public final class Centres {
    /// With more, they would not fit into one row of the catalog.
    private static final int MAX_BYTES = 960 << 10;

    private static final int HEAD_BYTES = Integer.BYTES + Float.BYTES;

    private final Bytes stored;

    /// Four times as large as the stored form, so the collector may take it from an unused index.
    private volatile SoftReference<@Nullable Points> points = new SoftReference<>(null);

    public Centres(Bytes stored) {
        this.stored = stored;
    }

    /// One list for all rows.
    public static Centres origin(int width) {
        return of(new float[width], List.of(new float[width]), new int[1]);
    }

    static Centres of(float[] median, List<float[]> centres, int[] expectedRows) {
        WireWriter out = new WireWriter().i32(median.length);
        for (float element : median) out.i32(Float.floatToIntBits(element));
        for (int list = 0; list < centres.size(); list++) {
            float largest = 0;
            for (float element : centres.get(list)) largest = Math.max(largest, Math.abs(element));
            float scale = largest / Byte.MAX_VALUE;
            out.i32(expectedRows[list]).i32(Float.floatToIntBits(scale));
            for (float element : centres.get(list))
                out.u8(Math.clamp(Math.round(element / scale), -127, 127) & 0xff);
        }
        return new Centres(out.take());
    }

    static int maxCount(int width) {
        return (MAX_BYTES - Float.BYTES * width) / (HEAD_BYTES + width);
    }

    public Bytes stored() {
        return stored;
    }

    public int width() {
        return stored.intAt(0);
    }

    public int count() {
        return (stored.length() - start(0)) / (HEAD_BYTES + width());
    }

    public float[] median() {
        float[] median = new float[width()];
        for (int i = 0; i < median.length; i++)
            median[i] = floatAt(Integer.BYTES + Float.BYTES * i);
        return median;
    }

    /// About how many rows the list had when the centres were chosen.
    public int expectedRows(int list) {
        return stored.intAt(start(list));
    }

    public float[] centre(int list) {
        int start = start(list);
        float scale = floatAt(start + Integer.BYTES);
        float[] centre = new float[width()];
        for (int i = 0; i < centre.length; i++)
            centre[i] = scale * stored.at(start + HEAD_BYTES + i);
        return centre;
    }

    public Points points() {
        Points known = points.get();
        if (known != null) return known;
        var decoded = new Points(IntStream.range(0, count()).mapToObj(this::centre).toList());
        points = new SoftReference<>(decoded);
        return decoded;
    }

    private int start(int list) {
        return Integer.BYTES + Float.BYTES * width() + list * (HEAD_BYTES + width());
    }

    private float floatAt(int index) {
        return Float.intBitsToFloat(stored.intAt(index));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other == this || (other instanceof Centres centres && stored.equals(centres.stored));
    }

    @Override
    public int hashCode() {
        return stored.length();
    }
}
