package io.capstan.sql.type.geometry;

import java.util.stream.Stream;

/// The point of a shape that is closest to another shape, and how far it is from that.
public record Nearest(Point point, double distance) {
    /// The first of the closest. NaN is farther than any number.
    static Nearest of(Stream<Nearest> candidates) {
        return candidates
                .reduce((best, next) ->
                        Double.compare(next.distance, best.distance) < 0 ? next : best)
                .orElseThrow();
    }
}
