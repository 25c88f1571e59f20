package io.capstan.sql.search;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.InstalledExtension;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.schema.SearchConfiguration;
import io.capstan.sql.schema.SearchConfiguration.Mapping;
import io.capstan.sql.schema.SearchDictionary;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.search.library.Snowball;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Finds configurations and dictionaries by oid. The built-in ones have PostgreSQL 15's oids, and
/// are found without the catalog, so shards can use them.
public final class SearchObjects {
    public static final int PARSER_OID = 3722;
    public static final String PARSER_NAME = "default";

    private static final int SYSTEM_SCHEMA_OID = 11;
    private static final int SIMPLE_CONFIGURATION_OID = 3748;
    private static final int SIMPLE_DICTIONARY_OID = 3765;

    /// Each language has two oids from here on: for its dictionary and for its configuration.
    private static final int FIRST_LANGUAGE_OID = 13151;

    public static final List<SearchDictionary> DICTIONARIES =
            Stream.concat(
                            Stream.of(
                                    new SearchDictionary(
                                            SIMPLE_DICTIONARY_OID,
                                            SYSTEM_SCHEMA_OID,
                                            "simple",
                                            Template.SIMPLE.oid,
                                            "")),
                            Snowball.LANGUAGES.stream().map(SearchObjects::stemmer))
                    .toList();

    public static final List<SearchConfiguration> CONFIGURATIONS =
            Stream.concat(
                            Stream.of(
                                    builtIn(
                                            SIMPLE_CONFIGURATION_OID,
                                            "simple",
                                            SIMPLE_DICTIONARY_OID,
                                            SIMPLE_DICTIONARY_OID)),
                            Snowball.LANGUAGES.stream().map(SearchObjects::language))
                    .toList();

    /// For each of [#CONFIGURATIONS].
    private static final List<Map<TokenKind, List<Dictionary>>> PREPARED = prepareBuiltIns();

    private final Supplier<SqlCatalog> catalog;

    public SearchObjects(Supplier<SqlCatalog> catalog) {
        this.catalog = catalog;
    }

    public Optional<SearchConfiguration> configuration(long oid) {
        if (oid >= SqlCatalog.FIRST_USER_OID)
            return catalog.get().object(SearchConfiguration.class, (int) oid);
        return CONFIGURATIONS.stream().filter(builtIn -> builtIn.oid() == oid).findFirst();
    }

    public Optional<SearchDictionary> dictionary(long oid) {
        if (oid >= SqlCatalog.FIRST_USER_OID)
            return catalog.get().object(SearchDictionary.class, (int) oid);
        if (oid == SearchDictionary.UNACCENT_OID) return unaccent(catalog.get());
        return DICTIONARIES.stream().filter(builtIn -> builtIn.oid() == oid).findFirst();
    }

    public SearchConfiguration requireConfiguration(long oid) {
        return configuration(oid).orElseThrow(() -> missing("configuration", oid));
    }

    public Dictionary instantiate(long dictionaryOid) {
        return Template.instantiate(
                dictionary(dictionaryOid).orElseThrow(() -> missing("dictionary", dictionaryOid)));
    }

    public Analyzer analyzer(long configurationOid, TypeContext context) {
        for (int i = 0; i < CONFIGURATIONS.size(); i++) {
            if (CONFIGURATIONS.get(i).oid() == configurationOid)
                return new Analyzer(PREPARED.get(i), context);
        }
        return new Analyzer(
                prepare(requireConfiguration(configurationOid), this::instantiate), context);
    }

    /// The configurations for `regconfig`, else the dictionaries.
    public static List<? extends SchemaObject> builtIns(TypeKind kind) {
        return kind == TypeKind.REGCONFIG ? CONFIGURATIONS : DICTIONARIES;
    }

    public static Stream<? extends SchemaObject> defined(SqlCatalog catalog, TypeKind kind) {
        if (kind == TypeKind.REGCONFIG) return catalog.objects(SearchConfiguration.class).stream();
        return Stream.concat(
                catalog.objects(SearchDictionary.class).stream(), unaccent(catalog).stream());
    }

    /// Empty unless the extension is installed.
    public static Optional<SearchDictionary> unaccent(SqlCatalog catalog) {
        return catalog.objects(InstalledExtension.class).stream()
                .filter(extension -> extension.name().equals("unaccent"))
                .map(extension ->
                        new SearchDictionary(
                                SearchDictionary.UNACCENT_OID,
                                extension.schemaOid(),
                                "unaccent",
                                Template.UNACCENT.oid,
                                "rules = 'unaccent'"))
                .findFirst();
    }

    private static Map<TokenKind, List<Dictionary>> prepare(
            SearchConfiguration configuration, Function<Integer, Dictionary> dictionaries) {
        var instances = new TreeMap<Integer, Dictionary>();
        var prepared = new EnumMap<TokenKind, List<Dictionary>>(TokenKind.class);
        TokenKind[] kinds = TokenKind.values();
        for (Mapping mapping : configuration.mappings())
            prepared.computeIfAbsent(kinds[mapping.token() - 1], _ -> new ArrayList<>())
                    .add(instances.computeIfAbsent(mapping.dictionaryOid(), dictionaries));
        return prepared;
    }

    private static List<Map<TokenKind, List<Dictionary>>> prepareBuiltIns() {
        var objects = new SearchObjects(() -> SqlCatalog.INITIAL);
        return CONFIGURATIONS.stream()
                .map(configuration -> prepare(configuration, objects::instantiate))
                .toList();
    }

    private static int stemmerOid(String language) {
        return FIRST_LANGUAGE_OID + 2 * Snowball.LANGUAGES.indexOf(language);
    }

    private static SearchDictionary stemmer(String language) {
        String stopWords =
                Snowball.LANGUAGES_WITH_STOP_WORDS.contains(language)
                        ? ", stopwords = '" + language + "'"
                        : "";
        return new SearchDictionary(
                stemmerOid(language),
                SYSTEM_SCHEMA_OID,
                language + "_stem",
                Template.SNOWBALL.oid,
                "language = '" + language + "'" + stopWords);
    }

    private static SearchConfiguration language(String language) {
        boolean asciiIsEnglish = language.equals("hindi") || language.equals("russian");
        return builtIn(
                stemmerOid(language) + 1,
                language,
                stemmerOid(asciiIsEnglish ? "english" : language),
                stemmerOid(language));
    }

    private static SearchConfiguration builtIn(int oid, String name, int forAscii, int forLetters) {
        var mappings = new ArrayList<Mapping>();
        for (TokenKind kind : TokenKind.values()) {
            if (kind.isMarkupOrSpace()) continue;
            mappings.add(
                    new Mapping(
                            kind.number(),
                            switch (kind) {
                                case ASCIIWORD, ASCIIHWORD, HWORD_ASCIIPART -> forAscii;
                                case WORD, HWORD, HWORD_PART -> forLetters;
                                default -> SIMPLE_DICTIONARY_OID;
                            }));
        }
        return new SearchConfiguration(oid, SYSTEM_SCHEMA_OID, name, mappings);
    }

    private static SqlException missing(String kind, long oid) {
        return SqlErrors.of(
                SqlState.INTERNAL_ERROR, "cache lookup failed for text search %s %s", kind, oid);
    }
}
