package io.capstan.sql.ddl;

import io.capstan.sql.binder.UpdatableView;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.ViewDefinition;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.table.CatalogNamespace;
import java.util.List;
import java.util.Optional;

/// Sets the [ViewOptions] of a view.
record ViewOptionChanges(SchemaEdit edit, ViewDefinition view) {
    /// CREATE OR REPLACE VIEW keeps none of the old options.
    void replace(List<Option> options) {
        new Comments(edit).set(ObjectProperty.STORAGE_OPTIONS, view.oid(), List.of());
        if (!options.isEmpty()) set(options);
    }

    void set(List<Option> options) {
        new StorageOptions(edit).setOnView(view.oid(), options);
        if (options.stream().noneMatch(option -> option.name().equals("check_option"))) return;
        CatalogNamespace names = edit.context().names().with(edit.catalog());
        Optional<String> refusal = UpdatableView.refusal((View) names.relation(view), names, true);
        if (refusal.isPresent())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "WITH CHECK OPTION is supported only on automatically updatable views")
                    .withHint(refusal.get());
    }
}
