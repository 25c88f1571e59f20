package io.capstan.sql.search;

import io.capstan.core.Invariant;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.SearchDictionary;
import io.capstan.sql.search.library.Snowball;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The kinds of dictionary. Those that need files of the server exist only by name.
public enum Template {
    SIMPLE(3727, "simple dictionary: just lower case and check for stopword"),
    SYNONYM(3730, "synonym dictionary: replace word by its synonym"),
    ISPELL(3733, "ispell dictionary"),
    THESAURUS(3742, "thesaurus dictionary: phrase by phrase substitution"),
    SNOWBALL(13150, "snowball stemmer"),
    /// Of the extension of this name.
    UNACCENT(13210, "");

    public final int oid;
    public final String description;

    Template(int oid, String description) {
        this.oid = oid;
        this.description = description;
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Throws if the options do not suit the template.
    public static Dictionary instantiate(SearchDictionary definition) {
        for (Template template : values()) {
            if (template.oid == definition.templateOid())
                return template.with(OptionList.parse(definition.options()));
        }
        throw Invariant.violation("dictionary %s has no template", definition.name());
    }

    private Dictionary with(List<Map.Entry<String, String>> given) {
        return switch (this) {
            case SIMPLE -> {
                Map<String, String> options =
                        check(given, "simple dictionary", "StopWords", "Accept");
                yield new Dictionary.Simple(
                        stopWords(options), accepts(options.getOrDefault("Accept", "true")));
            }
            case SNOWBALL -> {
                Map<String, String> options = check(given, "Snowball", "StopWords", "Language");
                yield new Dictionary.Stemmer(language(options.get("Language")), stopWords(options));
            }
            case UNACCENT -> {
                String rules = check(given, "Unaccent", "Rules").get("Rules");
                if (rules == null) throw invalid("missing Rules parameter");
                if (!rules.equals("unaccent"))
                    throw SqlException.unsupported("a file of rules other than \"unaccent\"");
                yield new Dictionary.Unaccent();
            }
            case SYNONYM, ISPELL, THESAURUS ->
                    throw SqlException.unsupported("text search template \"" + sqlName() + '"')
                            .withDetail("It reads files of the server.");
        };
    }

    private static Map<String, String> check(
            List<Map.Entry<String, String>> given, String owner, String... names) {
        var options = new TreeMap<String, String>();
        for (var option : given) {
            String name =
                    Stream.of(names)
                            .filter(known -> known.toLowerCase(Locale.ROOT).equals(option.getKey()))
                            .findFirst()
                            .orElseThrow(() ->
                                    invalid(
                                            "unrecognized "
                                                    + owner
                                                    + " parameter: \""
                                                    + option.getKey()
                                                    + '"'));
            if (options.put(name, option.getValue()) != null)
                throw invalid("multiple " + name + " parameters");
        }
        return options;
    }

    private static @Nullable String stopWords(Map<String, String> options) {
        String name = options.get("StopWords");
        if (name == null || Snowball.LANGUAGES_WITH_STOP_WORDS.contains(name)) return name;
        throw SqlException.unsupported("the stop-word file \"" + name + '"')
                .withHint(
                        "The built-in lists are "
                                + String.join(", ", Snowball.LANGUAGES_WITH_STOP_WORDS)
                                + ".");
    }

    private static String language(@Nullable String name) {
        if (name == null) throw invalid("missing Language parameter");
        String language = name.toLowerCase(Locale.ROOT);
        if (Snowball.LANGUAGES.contains(language) || language.equals("porter")) return language;
        throw SqlErrors.of(
                        SqlState.UNDEFINED_OBJECT,
                        "no Snowball stemmer available for language \"%s\" and encoding \"UTF8\"",
                        name)
                .because(SqlException.Reason.NOT_OF_CATALOG);
    }

    private static boolean accepts(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true", "on", "1" -> true;
            case "false", "off", "0" -> false;
            default ->
                    throw new SqlException(
                            SqlState.SYNTAX_ERROR, "accept requires a Boolean value");
        };
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
