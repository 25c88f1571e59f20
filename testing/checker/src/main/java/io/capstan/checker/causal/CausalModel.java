package io.capstan.checker.causal;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/// A form of causal consistency.
public enum CausalModel {
    /// Causal consistency.
    CC("causally consistent"),
    /// Causal convergence.
    CCV("causally convergent"),
    /// Causal memory.
    CM("a causal memory");

    private final String description;

    CausalModel(String words) {
        this.description = words;
    }

    /// The name on the command line.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// How a history that satisfies the model is described.
    public String description() {
        return description;
    }

    /// All names, for messages.
    public static String labels() {
        return Arrays.stream(values()).map(CausalModel::label).collect(Collectors.joining(", "));
    }

    /// The model of that name.
    public static Optional<CausalModel> named(String label) {
        return Arrays.stream(values()).filter(model -> model.label().equals(label)).findFirst();
    }
}
