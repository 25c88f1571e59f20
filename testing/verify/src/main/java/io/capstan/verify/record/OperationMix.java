package io.capstan.verify.record;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// The mix of operations, and the number of keys.
///
/// Keys are replaced by new ones after [#EPOCH_NANOS]. An operation of unknown outcome may take
/// effect on its key at any later time, and many of them make checking slow. The old keys are read
/// once more at the end.
public enum OperationMix {
    /// Few keys that all clients read, write and compare-and-set.
    REGISTER(2, 0.5, 0.3, 0),
    /// Many keys, some of them popular; also deletes.
    KV(40, 0.5, 0.3, 0.08);

    static final long EPOCH_NANOS = 5_000_000_000L;

    private final int keys;
    private final double reads;
    private final double puts;
    private final double deletes;

    OperationMix(int keys, double reads, double puts, double deletes) {
        this.keys = keys;
        this.reads = reads;
        this.puts = puts;
        this.deletes = deletes;
    }

    /// The number of keys in use at the same time.
    int keys() {
        return keys;
    }

    double reads() {
        return reads;
    }

    double puts() {
        return puts;
    }

    double deletes() {
        return deletes;
    }

    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<OperationMix> fromLabel(String word) {
        return Arrays.stream(values()).filter(w -> w.label().equals(word)).findFirst();
    }

    public static List<String> labels() {
        return Arrays.stream(values()).map(OperationMix::label).toList();
    }
}
