package io.capstan.sql.type.vector;

import io.capstan.core.random.Randomness;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/// Chooses [Centres] for the points that it is shown, from a uniform sample of them. The same
/// points in the same order give the same centres.
///
/// Vitter, Random sampling with a reservoir (1985); Lloyd, Least squares quantization in PCM
/// (1982).
public final class KMeans {
    /// Fewer rows stay in one list.
    private static final int MIN_ROWS = 128;

    /// A search compares its vector with every centre, and then reads some lists. So both should
    /// grow like the square root of the rows.
    private static final int LISTS_PER_ROOT = 3;

    private static final int MIN_ROWS_PER_LIST = 16;
    private static final int SAMPLED_ROWS_PER_LIST = 48;
    private static final int ITERATIONS = 8;
    private static final int POINTS_FOR_MEDIAN = 1023;

    /// The distances between longer points could overflow.
    private static final double MAX_SQUARED_LENGTH = 1e30;

    private final Randomness random = new Randomness(1);
    private final List<float[]> sample = new ArrayList<>();
    private final int width;
    private final int maxSampled;
    private long rows;

    /// The sample takes at most `maxBytes`.
    public KMeans(int width, long maxBytes) {
        this.width = width;
        this.maxSampled = Math.clamp(maxBytes / (Float.BYTES * (width + 8L)), MIN_ROWS, 1 << 20);
    }

    /// Computes the point only if the sample takes it.
    public void add(Supplier<float[]> row) {
        long place = sample.size() < maxSampled ? sample.size() : random.below(rows + 1);
        rows++;
        if (place >= maxSampled) return;
        if (place == sample.size()) sample.add(row.get());
        else sample.set((int) place, row.get());
    }

    public long heldBytes() {
        return (long) sample.size() * Float.BYTES * width;
    }

    /// Empty if the rows are too few. It uses up the sample, and calls `step` for each point that
    /// it has compared with the centres.
    public Optional<Centres> finish(Runnable step) {
        if (sample.size() < MIN_ROWS) return Optional.empty();
        int wanted = (int) (LISTS_PER_ROOT * Math.sqrt((double) rows));
        int count =
                Math.min(
                        Math.min(wanted, sample.size() / MIN_ROWS_PER_LIST),
                        Centres.maxCount(width));
        for (int i = sample.size() - 1; i > 0; i--)
            sample.set(i, sample.set(random.below(i + 1), sample.get(i)));
        List<float[]> used =
                sample.subList(0, Math.min(sample.size(), count * SAMPLED_ROWS_PER_LIST));
        List<float[]> fit =
                used.stream()
                        .filter(point -> Points.product(point, point) < MAX_SQUARED_LENGTH)
                        .toList();
        if (fit.size() < count)
            return Optional.of(
                    withExpectedRows(new float[width], List.of(new float[width]), used, step));
        float[] median = medianOf(fit);
        for (float[] point : used) for (int i = 0; i < width; i++) point[i] -= median[i];
        List<float[]> centres = fit.subList(0, count);
        for (int i = 0; i < ITERATIONS; i++)
            centres =
                    listsAround(new Points(centres), fit, step).stream()
                            .map(list -> next(list, fit))
                            .toList();
        return Optional.of(withExpectedRows(median, centres, used, step));
    }

    /// Counts with the rounded centres, as writers do. Otherwise a list could seem outgrown at
    /// once.
    private Centres withExpectedRows(
            float[] median, List<float[]> centres, List<float[]> points, Runnable step) {
        Points rounded = Centres.of(median, centres, new int[centres.size()]).points();
        int[] expectedRows =
                listsAround(rounded, points, step).stream()
                        .mapToInt(list -> (int) ((double) rows * list.size() / points.size()))
                        .toArray();
        return Centres.of(median, centres, expectedRows);
    }

    private static List<List<float[]>> listsAround(
            Points centres, List<float[]> points, Runnable step) {
        List<List<float[]>> lists = new ArrayList<>();
        while (lists.size() < centres.count()) lists.add(new ArrayList<>());
        for (float[] point : points) {
            step.run();
            lists.get(centres.nearestTo(point)).add(point);
        }
        return lists;
    }

    /// A centre with hardly any points moves to a random one, which is likely in a long list.
    private float[] next(List<float[]> list, List<float[]> points) {
        return list.size() < 2 ? random.pick(points) : meanOf(list);
    }

    /// Of each coordinate. One huge vector would move a mean so far away that floats could not tell
    /// the other points apart.
    private float[] medianOf(List<float[]> shuffled) {
        float[] column = new float[Math.min(shuffled.size(), POINTS_FOR_MEDIAN)];
        float[] median = new float[width];
        for (int i = 0; i < width; i++) {
            for (int row = 0; row < column.length; row++) column[row] = shuffled.get(row)[i];
            Arrays.sort(column);
            median[i] = column[column.length / 2];
        }
        return median;
    }

    private float[] meanOf(List<float[]> points) {
        double[] sums = new double[width];
        for (float[] point : points) for (int i = 0; i < width; i++) sums[i] += point[i];
        float[] mean = new float[width];
        for (int i = 0; i < width; i++) mean[i] = (float) (sums[i] / points.size());
        return mean;
    }
}
