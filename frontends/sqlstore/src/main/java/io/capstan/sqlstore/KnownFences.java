package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.catalog.TableFence.Stage;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.TableId;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The fences as this node knows them, which includes every step that it has confirmed.
record KnownFences(CapstanClient client) {
    List<TableFence> all() {
        return under(TableFence.PREFIX);
    }

    /// The furthest that any of these tables has reached.
    Stage stageOf(Stream<TableId> tables) {
        return tables.distinct()
                .flatMap(table -> under(TableFence.key(table)).stream())
                .map(TableFence::stage)
                .max(Comparator.naturalOrder())
                .orElse(Stage.OPEN);
    }

    private List<TableFence> under(Bytes prefix) {
        return client.catalog(ReadOptions.at(Consistency.EVENTUAL)).rows(prefix).values().stream()
                .map(TableFence::decode)
                .toList();
    }
}
