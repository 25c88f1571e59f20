package io.capstan.sql.system;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.ReplicaIdentity;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.number.Numerics;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The functions by which tools ask about indexes, sequences and dependent objects.
final class InspectionFunctions {
    private static final Pattern SIZE =
            Pattern.compile("([-+]?(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][-+]?\\d{1,3})?)\\s*+(.*+)");
    private static final List<String> SIZE_UNITS = List.of("bytes", "kb", "mb", "gb", "tb", "pb");

    private InspectionFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.scalar(
                "pg_describe_object(oid, oid, int4) text",
                a ->
                        describe(CatalogObjects.of(a.context()), a.int8(0), a.int8(1), a.int4(2))
                                .orElse(null));
        registry.scalar(
                "pg_index_column_has_property(regclass, int4, text) bool",
                a -> index(a).map(index -> ofColumn(index, a.int4(1), a.text(2))).orElse(null));
        registry.scalar(
                "pg_index_has_property(regclass, text) bool",
                a -> index(a).map(_ -> ofIndex(a.text(1))).orElse(null));
        registry.scalar(
                "pg_get_replica_identity_index(regclass) regclass",
                InspectionFunctions::replicaIdentity);
        registry.scalar("pg_size_bytes(text) int8", a -> sizeBytes(a.text(0)));

        registry.scalar(
                "pg_encoding_max_length(int4) int4",
                a -> a.int4(0) == ServerTables.UTF8 ? 4L : null);
        registry.scalar("pg_jit_available() bool", _ -> false);
    }

    private static Optional<String> describe(
            CatalogObjects objects, long systemTable, long oid, int column) {
        var names = new ObjectDescriptions(objects.catalog(), objects.session().searchPath());
        if (systemTable == ViewRules.PG_REWRITE)
            return ViewRules.viewOf(objects, oid)
                    .map(view -> "rule _RETURN on " + names.of(view.oid(), 0));
        if (systemTable == Dependencies.PG_ATTRDEF)
            return PgAttributeRow.all(objects)
                    .filter(row ->
                            RelationTables.defaultOid(row.relation().oid(), row.number()) == oid)
                    .findFirst()
                    .map(row ->
                            "default value for " + names.of(row.relation().oid(), row.number()));
        if (objects.catalog().entry((int) oid).isPresent())
            return Optional.of(names.of((int) oid, column));
        if (systemTable == Oids.PG_CLASS)
            return objects.relation(oid)
                    .map(found ->
                            found.kind().name().toLowerCase(Locale.ROOT)
                                    + " "
                                    + objects.shortName(found));
        if (systemTable == Oids.PG_CONSTRAINT)
            return objects.constraint(oid)
                    .map(found ->
                            "constraint "
                                    + found.name()
                                    + " on "
                                    + names.of(found.table().oid(), 0));
        if (systemTable == Oids.PG_NAMESPACE)
            return objects.schema(oid).map(schema -> "schema " + schema.name());
        if (systemTable == SchemaObjectKind.TYPE.systemTableOid())
            return SqlType.byOid(oid).map(type -> "type " + type.displayName());
        return systemTable == SchemaObjectKind.FUNCTION.systemTableOid()
                ? FunctionInfo.find(objects, oid)
                        .map(function -> "function " + function.nameWithTypes())
                : Optional.empty();
    }

    private static Optional<RelationInfo.Index> index(Arguments a) {
        return CatalogObjects.of(a.context())
                .relation(a.int8(0))
                .filter(RelationInfo.Index.class::isInstance)
                .map(RelationInfo.Index.class::cast);
    }

    private static @Nullable Boolean ofIndex(String property) {
        return List.of("clusterable", "index_scan", "bitmap_scan", "backward_scan")
                        .contains(property.toLowerCase(Locale.ROOT))
                ? true
                : null;
    }

    private static @Nullable Boolean ofColumn(
            RelationInfo.Index index, int number, String property) {
        if (number < 1 || number > index.allParts().size()) return null;
        IndexDefinition.Part part = index.allParts().get(number - 1);
        boolean isKey = number <= index.definition().parts().size();
        return switch (property.toLowerCase(Locale.ROOT)) {
            case "asc" -> isKey ? !part.descending() : null;
            case "desc" -> isKey ? part.descending() : null;
            case "nulls_first" -> isKey ? part.nullsFirst() : null;
            case "nulls_last" -> isKey ? !part.nullsFirst() : null;
            case "search_array", "search_nulls" -> isKey ? true : null;
            case "orderable" -> isKey;
            case "distance_orderable" -> false;
            case "returnable" -> true;
            default -> null;
        };
    }

    private static @Nullable Long replicaIdentity(Arguments a) {
        CatalogObjects objects = CatalogObjects.of(a.context());
        if (!(objects.relation(a.int8(0)).orElse(null) instanceof RelationInfo.Table table))
            return null;
        return ReplicaIdentity.indexOf(objects.catalog(), table.definition())
                .map(index -> (long) index.oid())
                .orElse(null);
    }

    private static long sizeBytes(String text) {
        Matcher parts = SIZE.matcher(text.trim());
        SqlException invalid =
                SqlErrors.of(SqlState.INVALID_PARAMETER_VALUE, "invalid size: \"%s\"", text);
        if (!parts.matches()) throw invalid;
        int unit =
                parts.group(2).isEmpty()
                        ? 0
                        : SIZE_UNITS.indexOf(parts.group(2).toLowerCase(Locale.ROOT));
        if (unit < 0)
            throw invalid.withDetail("Invalid size unit: \"" + parts.group(2) + "\".")
                    .withHint(
                            "Valid units are \"bytes\", \"kB\", \"MB\", \"GB\", \"TB\", and \"PB\".");
        BigInteger bytes =
                Numerics.parseDecimal(parts.group(1))
                        .multiply(BigDecimal.valueOf(1L << (10 * unit)))
                        .setScale(0, RoundingMode.HALF_UP)
                        .toBigInteger();
        if (bytes.bitLength() >= Long.SIZE)
            throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "bigint out of range");
        return bytes.longValue();
    }
}
