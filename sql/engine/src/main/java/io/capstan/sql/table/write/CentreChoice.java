package io.capstan.sql.table.write;

import io.capstan.sql.nearest.VectorIndex;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.VectorCentres;
import io.capstan.sql.type.vector.KMeans;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads a table to choose the centres for the new storage of its vector indexes.
public final class CentreChoice {
    /// The sample takes at most this, and half of the free memory.
    private static final long MAX_SAMPLE_BYTES = 64 << 20;

    private static final String SAMPLING = "building index: scanning table for a sample";
    private static final String CHOOSING = "building index: scanning sample for centres";

    private final WriteContext context;
    private final WritableTable table;

    public CentreChoice(WriteContext context, TableDefinition table) {
        this.context = context;
        this.table = context.writable(table);
    }

    /// For those of the indexes that have enough rows for several lists.
    public List<VectorCentres> choose(List<Integer> storageIds) {
        List<VectorCentres> chosen = new ArrayList<>();
        for (BoundIndex index : table.indexes()) {
            VectorIndex vectors = index.vectors();
            if (vectors != null && storageIds.contains(index.definition().storageId()))
                choose(index, vectors).ifPresent(chosen::add);
        }
        return chosen;
    }

    private Optional<VectorCentres> choose(BoundIndex index, VectorIndex vectors) {
        TableDefinition definition = table.definition();
        int width = vectors.centres().width();
        long maxBytes = Math.min(MAX_SAMPLE_BYTES, context.memory().freeBytes() / 2);
        var means = new KMeans(width, maxBytes);
        var execution = table.start(context);
        context.progress().beginPhase(SAMPLING, TableBuilder.estimatedRows(context, definition));
        new RowBatches(table.stored().scanAll(context), context.functions())
                .forEach(batch -> {
                    for (@Nullable Object[] row : batch) {
                        Object value =
                                index.includes(execution, row)
                                        ? index.values(execution, row)[0]
                                        : null;
                        if (value != null && vectors.hasPoint(value))
                            means.add(() -> vectors.pointOf(value));
                    }
                    context.memory().chargePeak(means.heldBytes());
                    context.progress().advance(batch.size());
                });
        context.progress().beginPhase(CHOOSING, 0);
        Runnable step =
                () -> {
                    context.functions().checkInterrupt();
                    context.progress().advance(1);
                };
        return means.finish(step)
                .map(centres ->
                        new VectorCentres(
                                index.definition().storageId(), definition.oid(), centres));
    }
}
