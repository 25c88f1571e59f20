package io.capstan.dynamo.store;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.dynamo.table.TableDefinition;
import io.capstan.dynamo.table.WriteRules;
import io.capstan.dynamo.value.ApiException;
import java.util.List;

/// A table's definition, and the Capstan table that holds its rows.
public record Table(TableDefinition definition, TableEntry entry) {
    public String name() {
        return definition.name();
    }

    public WriteRules rules() {
        return definition.rules();
    }

    /// If not, it holds only items, which the gateway reads and writes as whole rows.
    public boolean runsPrograms() {
        return entry.policy().has(Trait.TRANSACTIONS);
    }

    /// Refuses a feature that needs programs if the table has none.
    public void require(String feature) {
        if (!runsPrograms())
            throw ApiException.unsupported(
                    feature + " on a table with " + entry.policy().decisiveOption());
    }

    /// The level that `ConsistentRead` selects, with its fallback.
    List<Consistency> levels(boolean isConsistent) {
        if (isConsistent) return Storage.LATEST;
        TablePolicy policy = entry.policy();
        boolean mayFallBack =
                policy.consistency() instanceof Consistency.ReadYourWrites
                        && policy.floor().isEmpty();
        return mayFallBack
                ? List.of(policy.consistency(), Consistency.EVENTUAL)
                : List.of(policy.consistency());
    }
}
