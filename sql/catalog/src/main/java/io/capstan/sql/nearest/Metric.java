package io.capstan.sql.nearest;

import io.capstan.sql.schema.OperatorClass;
import java.util.Optional;

/// A distance that a vector index can search by. The index works with its *score*, which has the
/// same order: half the squared Euclidean distance of two points, or minus their inner product.
public enum Metric {
    EUCLIDEAN("<->"),
    /// The points have the length 1.
    COSINE("<=>"),
    INNER_PRODUCT("<#>"),
    /// The points have a 0 or 1 for each bit.
    HAMMING("<~>");

    public final String operator;

    Metric(String operator) {
        this.operator = operator;
    }

    /// Empty for the classes whose searches stay exact.
    public static Optional<Metric> of(OperatorClass operatorClass) {
        return Optional.ofNullable(
                switch (operatorClass.name()) {
                    case "vector_l2_ops", "halfvec_l2_ops" -> EUCLIDEAN;
                    case "vector_cosine_ops", "halfvec_cosine_ops" -> COSINE;
                    case "vector_ip_ops", "halfvec_ip_ops" -> INNER_PRODUCT;
                    case "bit_hamming_ops" -> HAMMING;
                    default -> null;
                });
    }

    double scoreOf(double distance) {
        return switch (this) {
            case EUCLIDEAN -> distance * distance / 2;
            case HAMMING -> distance / 2;
            case COSINE, INNER_PRODUCT -> distance;
        };
    }
}
