package io.capstan.sql.system;

import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.SchemaDefinition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Anything with a row in `pg_constraint`.
record ConstraintInfo(
        int oid,
        String name,
        RelationInfo.Table table,
        List<Integer> columns,
        boolean validated,
        Rule rule)
        implements SchemaMember {
    /// What the constraint demands.
    sealed interface Rule {}

    /// PRIMARY KEY or UNIQUE.
    record Key(IndexDefinition index) implements Rule {}

    /// CHECK.
    record Check(String condition) implements Rule {}

    /// FOREIGN KEY.
    record Reference(ForeignKey key) implements Rule {}

    static Stream<ConstraintInfo> of(RelationInfo.Table table) {
        List<ConstraintInfo> all = new ArrayList<>();
        for (IndexDefinition index : table.definition().allIndexes()) {
            if (index.isConstraint()) {
                all.add(
                        new ConstraintInfo(
                                index.constraintOid(),
                                index.name(),
                                table,
                                index.columns(),
                                true,
                                new Key(index)));
            }
        }
        for (CheckConstraint check : table.definition().checks()) {
            all.add(
                    new ConstraintInfo(
                            check.oid(),
                            check.name(),
                            table,
                            check.condition().columns(),
                            check.validated(),
                            new Check(check.condition().sql())));
        }
        for (ForeignKey key : table.definition().foreignKeys()) {
            all.add(
                    new ConstraintInfo(
                            key.oid(),
                            key.name(),
                            table,
                            key.columns(),
                            key.validated(),
                            new Reference(key)));
        }
        return all.stream();
    }

    @Override
    public SchemaDefinition schema() {
        return table.schema();
    }

    String keyword() {
        return switch (rule) {
            case Key(IndexDefinition index) ->
                    index.isExclusion()
                            ? "EXCLUDE"
                            : index.isDeclaredPrimary() ? "PRIMARY KEY" : "UNIQUE";
            case Check _ -> "CHECK";
            case Reference _ -> "FOREIGN KEY";
        };
    }

    Optional<ForeignKey> foreignKey() {
        return rule instanceof Reference(ForeignKey key) ? Optional.of(key) : Optional.empty();
    }

    @Nullable String condition() {
        return rule instanceof Check(String condition) ? condition : null;
    }

    PartTraits traits() {
        return table.definition()
                .traits()
                .of(rule instanceof Key(IndexDefinition index) ? index.oid() : oid);
    }

    boolean deferrable() {
        if (rule instanceof Key(IndexDefinition index)) {
            return index.isDeferrable();
        }
        return rule instanceof Reference(ForeignKey key)
                && key.timing() != ForeignKey.Timing.NOT_DEFERRABLE;
    }

    boolean initiallyDeferred() {
        if (rule instanceof Key) {
            return traits().initiallyDeferred();
        }
        return rule instanceof Reference(ForeignKey key)
                && key.timing() == ForeignKey.Timing.INITIALLY_DEFERRED;
    }
}
