package io.capstan.sqlstore.change;

import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.type.CompositeType;
import io.capstan.sql.type.EnumType;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.SqlType.Field;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Whether the stored keys of a table have the same JSON after a change of the catalog. If not, a
/// receiver would keep each row under its old key too.
final class KeyTexts {
    private KeyTexts() {}

    static boolean stay(TableDefinition before, TableDefinition after) {
        return stay(keyOf(before), keyOf(after));
    }

    /// Whether the keys have columns both times, or `_row`. No reader could match one to the other.
    static boolean keepKind(TableDefinition before, TableDefinition after) {
        return keyOf(before).isEmpty() == keyOf(after).isEmpty();
    }

    private static boolean stay(List<Field> before, List<Field> after) {
        return before.size() == after.size()
                && IntStream.range(0, before.size())
                        .allMatch(i -> stays(before.get(i), after.get(i)));
    }

    static boolean stays(Field before, Field after) {
        SqlType was = withoutDomain(before.type());
        SqlType is = withoutDomain(after.type());
        if (!before.name().equals(after.name())) return false;
        if (was.definition() instanceof EnumType old && is.definition() instanceof EnumType now)
            return labels(now).entrySet().containsAll(labels(old).entrySet());
        // A field may have been dropped and added again under its name.
        if (was.definition() instanceof CompositeType old
                && is.definition() instanceof CompositeType now
                && !old.numbers().equals(now.numbers())) return false;
        return stay(was.fields(), is.fields());
    }

    private static SqlType withoutDomain(SqlType type) {
        return type.kind() == TypeKind.ARRAY_DOMAIN
                ? withoutDomain(Objects.requireNonNull(type.domain()).base())
                : type;
    }

    private static Map<Integer, String> labels(EnumType type) {
        return type.labels().stream()
                .collect(Collectors.toMap(EnumType.Label::oid, EnumType.Label::text));
    }

    static Field fieldOf(TableColumn column) {
        return new Field(column.name(), column.type());
    }

    private static List<Field> keyOf(TableDefinition table) {
        return RowEnvelope.keyColumns(table).map(KeyTexts::fieldOf).toList();
    }
}
