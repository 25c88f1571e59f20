package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.INT4;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.REGPROC;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.SearchConfiguration;
import io.capstan.sql.schema.SearchDictionary;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.search.Template;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The `pg_ts_*` tables: the parser, templates, dictionaries and configurations of text search.
final class SearchTables {
    /// A row of `pg_ts_config_map`.
    private record MapRow(int configurationOid, int token, int position, int dictionaryOid) {}

    private SearchTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgTsParser(), pgTsTemplate(), pgTsDict(), pgTsConfig(), pgTsConfigMap());
    }

    static void register(FunctionRegistry registry) {
        registry.scalar("pg_ts_config_is_visible(oid) bool", a -> isVisible(a, TypeKind.REGCONFIG));
        registry.scalar(
                "pg_ts_dict_is_visible(oid) bool", a -> isVisible(a, TypeKind.REGDICTIONARY));
        registry.scalar(
                "pg_ts_parser_is_visible(oid) bool",
                a -> a.int8(0) == SearchObjects.PARSER_OID ? true : null);
        registry.scalar(
                "pg_ts_template_is_visible(oid) bool",
                a ->
                        Stream.of(Template.values()).anyMatch(template -> template.oid == a.int8(0))
                                ? true
                                : null);
    }

    /// Their rows of `pg_description`.
    static Stream<AddedRows.Row> initialComments(CatalogObjects objects) {
        var rows = new ArrayList<AddedRows.Row>();
        rows.add(comment(3601, SearchObjects.PARSER_OID, "default word parser"));
        templates(objects)
                .forEach(template -> rows.add(comment(3764, template.oid, template.description)));
        for (SearchDictionary dictionary : SearchObjects.DICTIONARIES)
            rows.add(
                    comment(
                            3600,
                            dictionary.oid(),
                            dictionary.name().equals("simple")
                                    ? Template.SIMPLE.description
                                    : "snowball stemmer for "
                                            + dictionary.name().replace("_stem", " language")));
        for (SearchConfiguration configuration : SearchObjects.CONFIGURATIONS)
            rows.add(
                    comment(
                            3602,
                            configuration.oid(),
                            configuration.name().equals("simple")
                                    ? "simple configuration"
                                    : "configuration for " + configuration.name() + " language"));
        return rows.stream();
    }

    private static AddedRows.Row comment(int tableOid, int oid, String text) {
        return new AddedRows.Row()
                .with("objoid", oid)
                .with("classoid", tableOid)
                .with("objsubid", 0)
                .with("description", text);
    }

    private static @Nullable Boolean isVisible(Arguments a, TypeKind kind) {
        CatalogObjects objects = CatalogObjects.of(a.context());
        return SearchNames.all(objects.catalog(), kind)
                .filter(object -> object.oid() == a.int8(0))
                .map(object -> SearchNames.isVisible(objects.session(), kind, object))
                .findFirst()
                .orElse(null);
    }

    private static SystemTable<?> pgTsParser() {
        return inPgCatalog("pg_ts_parser", 3601, _ -> Stream.of(SearchObjects.PARSER_OID))
                .column("oid", OID, oid -> oid)
                .constant("prsname", NAME, SearchObjects.PARSER_NAME)
                .constant("prsnamespace", OID, Oids.PG_CATALOG)
                .constant("prsstart", REGPROC, 0)
                .constant("prstoken", REGPROC, 0)
                .constant("prsend", REGPROC, 0)
                .constant("prsheadline", REGPROC, 0)
                .constant("prslextype", REGPROC, 0)
                .build();
    }

    private static Stream<Template> templates(CatalogObjects objects) {
        return Stream.of(Template.values())
                .filter(template ->
                        template != Template.UNACCENT
                                || SearchObjects.unaccent(objects.catalog()).isPresent());
    }

    private static SystemTable<?> pgTsTemplate() {
        return inPgCatalog("pg_ts_template", 3764, SearchTables::templates)
                .column("oid", OID, template -> template.oid)
                .column("tmplname", NAME, Template::sqlName)
                .constant("tmplnamespace", OID, Oids.PG_CATALOG)
                .constant("tmplinit", REGPROC, 0)
                .constant("tmpllexize", REGPROC, 0)
                .build();
    }

    /// Without the dictionary of `unaccent`, which `pg_dump` would take for a user's.
    private static SystemTable<?> pgTsDict() {
        return inPgCatalog(
                        "pg_ts_dict",
                        3600,
                        objects ->
                                Stream.concat(
                                        SearchObjects.DICTIONARIES.stream(),
                                        objects.catalog().objects(SearchDictionary.class).stream()))
                .column("oid", OID, SearchDictionary::oid)
                .column("dictname", NAME, SearchDictionary::name)
                .column("dictnamespace", OID, SearchDictionary::schemaOid)
                .constant("dictowner", OID, Oids.OWNER)
                .column("dicttemplate", OID, SearchDictionary::templateOid)
                .column(
                        "dictinitoption",
                        TEXT,
                        dictionary -> dictionary.options().isEmpty() ? null : dictionary.options())
                .build();
    }

    private static Stream<SearchConfiguration> configurations(CatalogObjects objects) {
        return SearchNames.all(objects.catalog(), TypeKind.REGCONFIG)
                .map(SearchConfiguration.class::cast);
    }

    private static SystemTable<?> pgTsConfig() {
        return inPgCatalog("pg_ts_config", 3602, SearchTables::configurations)
                .column("oid", OID, SearchConfiguration::oid)
                .column("cfgname", NAME, SearchConfiguration::name)
                .column("cfgnamespace", OID, SearchConfiguration::schemaOid)
                .constant("cfgowner", OID, Oids.OWNER)
                .constant("cfgparser", OID, SearchObjects.PARSER_OID)
                .build();
    }

    private static SystemTable<?> pgTsConfigMap() {
        return inPgCatalog(
                        "pg_ts_config_map",
                        3603,
                        objects -> configurations(objects).flatMap(SearchTables::mapRows))
                .column("mapcfg", OID, MapRow::configurationOid)
                .column("maptokentype", INT4, MapRow::token)
                .column("mapseqno", INT4, MapRow::position)
                .column("mapdict", OID, MapRow::dictionaryOid)
                .build();
    }

    private static Stream<MapRow> mapRows(SearchConfiguration configuration) {
        var rows = new ArrayList<MapRow>();
        for (SearchConfiguration.Mapping mapping : configuration.mappings()) {
            int position =
                    !rows.isEmpty() && rows.getLast().token() == mapping.token()
                            ? rows.getLast().position() + 1
                            : 1;
            rows.add(
                    new MapRow(
                            configuration.oid(),
                            mapping.token(),
                            position,
                            mapping.dictionaryOid()));
        }
        return rows.stream();
    }
}
