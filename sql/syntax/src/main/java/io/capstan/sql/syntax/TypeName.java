package io.capstan.sql.syntax;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A type as written. The spellings of the SQL standard are replaced by the catalog's names:
/// `integer` is `pg_catalog.int4`, `char` is `pg_catalog.bpchar(1)`. `serial` stays `serial`.
///
/// @param modifiers the numbers in parentheses; for `interval` only the precision
/// @param intervalFields for example `day` or `year to month`
public record TypeName(
        QualifiedName name,
        List<Integer> modifiers,
        boolean array,
        @Nullable String intervalFields) {
    public int position() {
        return name.position();
    }
}
