package io.capstan.verify.tour;

import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.verify.live.OperationRecorder;
import java.util.List;

/// A table of the tour, with its guarantees and the operations of its clients.
record TourTable(String name, TableId id, Guarantees guarantees, OperationRecorder recorder) {
    /// The width of a column with the names of these tables.
    static int nameWidth(List<TourTable> tables) {
        return tables.stream().mapToInt(table -> table.name.length()).max().orElse(0) + 2;
    }
}
