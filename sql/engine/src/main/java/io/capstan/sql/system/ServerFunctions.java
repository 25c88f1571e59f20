package io.capstan.sql.system;

import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.parser.Keyword;
import io.capstan.sql.parser.Keywords;
import io.capstan.sql.schema.SchemaDefinition;
import java.util.List;

/// The catalog functions about the server rather than the schema: keywords, encoding, sizes.
final class ServerFunctions {
    private static final List<String> SIZE_UNITS = List.of("kB", "MB", "GB", "TB", "PB");

    /// A size moves to the next unit when it would be shown as this number.
    private static final long SIZE_UNIT_LIMIT = 10 * 1024;

    private ServerFunctions() {}

    static void register(FunctionRegistry registry) {
        registry.setReturning(
                "pg_get_keywords() (word text, catcode char, barelabel bool, catdesc text, baredesc"
                        + " text)",
                a -> Keywords.all().stream().map(keyword -> keywordRow(a, keyword)).iterator());
        registry.setReturning(
                "pg_options_to_table(text[]) (option_name text, option_value text)",
                a ->
                        a.array(0).elements().stream()
                                .map(option -> String.valueOf(option).split("=", 2))
                                .<Object>map(parts ->
                                        a.record(parts[0], parts.length > 1 ? parts[1] : null))
                                .iterator());
        registry.scalar("pg_get_userbyid(oid) name", ServerFunctions::userName);
        registry.scalar(
                "pg_encoding_to_char(int4) name",
                a -> a.int4(0) == ServerTables.UTF8 ? "UTF8" : "");
        registry.scalar(
                "pg_char_to_encoding(name) int4",
                a -> a.text(0).matches("(?i)utf-?8") ? ServerTables.UTF8 : -1L);
        registry.scalar("getdatabaseencoding() name", _ -> "UTF8");
        registry.scalar("pg_tablespace_location(oid) text", _ -> "");
        // No relation has a file of its own.
        registry.scalar("pg_relation_filenode(regclass) oid", _ -> null);
        registry.scalar("pg_relation_filepath(regclass) text", _ -> null);
        registry.scalar("pg_is_in_recovery() bool", _ -> false);
        registry.scalar(
                "pg_my_temp_schema() oid",
                a ->
                        CatalogObjects.of(a.context())
                                .schema(SchemaDefinition.TEMPORARY.name())
                                .map(schema -> (long) schema.oid())
                                .orElse(0L));
        registry.scalar("pg_is_other_temp_schema(oid) bool", _ -> false);
        registry.forTypes("int2", "int4", "int8", "numeric")
                .scalar(
                        "pg_size_pretty(T) text",
                        a ->
                                Math.abs(a.float8(0)) < SIZE_UNIT_LIMIT
                                                || !Double.isFinite(a.float8(0))
                                        ? a.formatted(0) + " bytes"
                                        : prettySize(a.float8(0)));
    }

    private static String userName(Arguments a) {
        SystemSession session = a.context().service(SystemSession.class);
        return RoleTables.nameOf(session, a.int8(0))
                .or(() -> StatementViews.userWithoutRole(session, a.int8(0)))
                .orElse("unknown (OID=" + a.int8(0) + ")");
    }

    private static Object keywordRow(Arguments a, Keyword keyword) {
        String category =
                switch (keyword.category()) {
                    case UNRESERVED -> "unreserved";
                    case COLUMN_NAME -> "unreserved (cannot be function or type name)";
                    case TYPE_OR_FUNCTION_NAME -> "reserved (can be function or type name)";
                    case RESERVED -> "reserved";
                };
        return a.record(
                keyword.word(),
                keyword.category().name().substring(0, 1),
                keyword.bareLabel(),
                category,
                keyword.bareLabel() ? "can be bare label" : "requires AS");
    }

    private static String prettySize(double bytes) {
        double size = Math.abs(bytes);
        String unit = "bytes";
        for (int i = 0; i < SIZE_UNITS.size() && Math.round(size) >= SIZE_UNIT_LIMIT; i++) {
            size /= 1024;
            unit = SIZE_UNITS.get(i);
        }
        return (bytes < 0 ? -1 : 1) * Math.round(size) + " " + unit;
    }
}
