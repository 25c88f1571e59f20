package io.capstan.sql.function.aggregate;

import io.capstan.sql.function.AggregateState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.number.Floats;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Covariance, correlation and the least-squares line of pairs `(y, x)`. The sums of squared
/// deviations are updated as Youngs and Cramer do, which avoids cancellation.
final class Regressions implements AggregateState {
    private final Function<Regressions, @Nullable Object> finish;
    private double count;
    private double sumX;
    private double sumY;
    private double xx;
    private double yy;
    private double xy;

    private Regressions(Function<Regressions, @Nullable Object> finish) {
        this.finish = finish;
    }

    static void register(FunctionRegistry registry) {
        registry.aggregate(
                "regr_count(float8, float8) int8", () -> new Regressions(s -> (long) s.count));
        add(registry, "regr_sxx", s -> s.xx);
        add(registry, "regr_syy", s -> s.yy);
        add(registry, "regr_sxy", s -> s.xy);
        add(registry, "regr_avgx", s -> s.sumX / s.count);
        add(registry, "regr_avgy", s -> s.sumY / s.count);
        add(registry, "covar_pop", s -> s.xy / s.count);
        add(registry, "covar_samp", s -> s.count < 2 ? null : s.xy / (s.count - 1));
        add(registry, "corr", s -> s.xx == 0 || s.yy == 0 ? null : s.xy / Math.sqrt(s.xx * s.yy));
        add(
                registry,
                "regr_r2",
                s ->
                        s.xx == 0
                                ? null
                                : Double.valueOf(s.yy == 0 ? 1 : s.xy * s.xy / (s.xx * s.yy)));
        add(registry, "regr_slope", s -> s.xx == 0 ? null : s.xy / s.xx);
        add(
                registry,
                "regr_intercept",
                s -> s.xx == 0 ? null : (s.sumY - s.sumX * s.xy / s.xx) / s.count);
    }

    private static void add(
            FunctionRegistry registry,
            String name,
            Function<Regressions, @Nullable Object> finish) {
        registry.aggregate(
                name + "(float8, float8) float8",
                () -> new Regressions(s -> s.count == 0 ? null : finish.apply(s)));
    }

    @Override
    public void add(Arguments row) {
        double y = row.float8(0);
        double x = row.float8(1);
        count++;
        sumX = Floats.add(sumX, x);
        sumY = Floats.add(sumY, y);
        if (count > 1) {
            double distanceX = x * count - sumX;
            double distanceY = y * count - sumY;
            double scale = 1 / (count * (count - 1));
            xx += distanceX * distanceX * scale;
            yy += distanceY * distanceY * scale;
            xy += distanceX * distanceY * scale;
        }
        xx = Double.isFinite(sumX) ? Floats.check(xx, false, true) : Double.NaN;
        yy = Double.isFinite(sumY) ? Floats.check(yy, false, true) : Double.NaN;
        if (Double.isNaN(xx + yy)) xy = Double.NaN;
    }

    @Override
    public @Nullable Object result() {
        return finish.apply(this);
    }
}
