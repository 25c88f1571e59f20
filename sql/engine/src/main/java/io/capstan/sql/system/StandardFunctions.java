package io.capstan.sql.system;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The functions of `information_schema`, with which tools compute its columns from `pg_catalog`.
final class StandardFunctions {
    private StandardFunctions() {}

    static void register(FunctionRegistry registry) {
        addProperty(registry, "char_max_length", "int4", TypeProperties::maxCharacters);
        addProperty(registry, "char_octet_length", "int4", TypeProperties::maxBytes);
        addProperty(registry, "numeric_precision", "int4", TypeProperties::precision);
        addProperty(registry, "numeric_precision_radix", "int4", TypeProperties::radix);
        addProperty(registry, "numeric_scale", "int4", TypeProperties::scale);
        addProperty(registry, "datetime_precision", "int4", TypeProperties::fractionDigits);
        addProperty(registry, "interval_type", "text", TypeProperties::intervalFields);
        registry.scalar(
                "_pg_truetypid(record, record) oid",
                a -> belowDomain(a, "atttypid", "typbasetype"));
        registry.scalar(
                "_pg_truetypmod(record, record) int4",
                a -> belowDomain(a, "atttypmod", "typtypmod"));
        registry.stable()
                .scalar("_pg_index_position(oid, int2) int4", StandardFunctions::indexPosition);
        registry.scalar("nameconcatoid(name, oid) name", StandardFunctions::nameWithOid);
    }

    private static void addProperty(
            FunctionRegistry registry,
            String name,
            String result,
            Function<SqlType, @Nullable Object> property) {
        registry.scalar(
                "_pg_" + name + "(oid, int4) " + result,
                a ->
                        SqlType.byOid(a.int8(0))
                                .map(type -> property.apply(type.withTypmod(a.int4(1))))
                                .<Object>map(value ->
                                        value instanceof Integer number
                                                ? Long.valueOf(number)
                                                : value)
                                .orElse(null));
    }

    /// The arguments are a row of `pg_attribute`, and the row of its type.
    private static @Nullable Object belowDomain(Arguments a, String ofColumn, String ofDomain) {
        SqlType result = a.call().resultType();
        return "d".equals(field(a, 1, "typtype", SqlType.CHAR))
                ? field(a, 1, ofDomain, result)
                : field(a, 0, ofColumn, result);
    }

    private static @Nullable Object field(Arguments a, int index, String name, SqlType type) {
        var row = (RecordValue) a.value(index);
        int position = row.fields().indexOf(new SqlType.Field(name, type));
        if (position >= 0) return row.values().get(position);
        throw SqlErrors.of(
                SqlState.DATATYPE_MISMATCH,
                "%s takes a row of pg_attribute and one of pg_type",
                a.call().name());
    }

    private static @Nullable Long indexPosition(Arguments a) {
        if (!(CatalogObjects.of(a.context()).relation(a.int8(0)).orElse(null)
                instanceof RelationInfo.Index index)) return null;
        int position =
                index.allParts().stream()
                        .map(IndexDefinition.Part::column)
                        .toList()
                        .indexOf(a.int4(1));
        return position < 0 ? null : position + 1L;
    }

    /// A long name is cut to leave room for the oid.
    private static String nameWithOid(Arguments a) {
        String suffix = "_" + a.int8(1);
        return ((String) TextFormat.parse(SqlType.NAME, suffix + a.text(0), a.context()))
                        .substring(suffix.length())
                + suffix;
    }
}
