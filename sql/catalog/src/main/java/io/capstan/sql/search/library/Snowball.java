package io.capstan.sql.search.library;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.tartarus.snowball.SnowballStemmer;

/// Stems words and knows stop words, by the English name of a language.
///
/// Stored vectors and indexes contain these stems. A version of the library that stems a word
/// differently needs a step in the upgrade notes.
public final class Snowball {
    /// In the order of the oids of their dictionaries.
    public static final List<String> LANGUAGES =
            words(
                    """
                    arabic armenian basque catalan danish dutch english finnish french german greek hindi
                    hungarian indonesian irish italian lithuanian nepali norwegian portuguese romanian
                    russian serbian spanish swedish tamil turkish yiddish\
                    """);

    public static final List<String> LANGUAGES_WITH_STOP_WORDS =
            words(
                    """
                    danish dutch english finnish french german hungarian italian nepali norwegian
                    portuguese russian spanish swedish turkish\
                    """);

    private static final Map<String, Set<String>> STOP_WORDS = new ConcurrentHashMap<>();
    private static final Map<String, Supplier<SnowballStemmer>> STEMMERS =
            new ConcurrentHashMap<>();

    private Snowball() {}

    /// The word must be in lower case.
    public static String stem(String language, String word) {
        SnowballStemmer stemmer = STEMMERS.computeIfAbsent(language, Snowball::stemmers).get();
        stemmer.setCurrent(word);
        stemmer.stem();
        return stemmer.getCurrent();
    }

    public static boolean isStopWord(String language, String word) {
        return STOP_WORDS.computeIfAbsent(language, Snowball::readStopWords).contains(word);
    }

    private static Supplier<SnowballStemmer> stemmers(String language) {
        String name = Character.toUpperCase(language.charAt(0)) + language.substring(1);
        try {
            var constructor =
                    Class.forName("org.tartarus.snowball.ext." + name + "Stemmer")
                            .asSubclass(SnowballStemmer.class)
                            .getConstructor();
            return () -> {
                try {
                    return constructor.newInstance();
                } catch (ReflectiveOperationException e) {
                    throw new IllegalStateException(e);
                }
            };
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("no stemmer for " + language, e);
        }
    }

    private static Set<String> readStopWords(String language) {
        String file =
                switch (language) {
                    case "nepali" -> "ne/stopwords.txt";
                    case "turkish" -> "tr/stopwords.txt";
                    default -> "snowball/" + language + "_stop.txt";
                };
        try (InputStream in =
                SnowballStemmer.class.getResourceAsStream("/org/apache/lucene/analysis/" + file)) {
            String text = new String(Objects.requireNonNull(in, file).readAllBytes(), UTF_8);
            var words = new TreeSet<>(words(text.replaceAll("[|#].*", "")));
            if (language.equals("english")) words.removeIf(word -> word.contains("'"));
            for (String word : words(differences(language))) {
                if (!words.remove(word)) words.add(word);
            }
            return Set.copyOf(words);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The words that are either in the library's list or stop words in PostgreSQL, but not both.
    private static String differences(String language) {
        return switch (language) {
            case "english" -> "cannot could ought would can don just now s t will";
            case "finnish" -> "tuota tällä tallä tuotä";
            case "french" ->
                    """
                    ceci cela celà cet cette ici ils les leurs quel quelle quelles quels sans soi as
                    aura auras avions ayante ayantes ayants est fût sommes son étante étantes étants
                    été étés\
                    """;
            case "russian" -> "говорил жизнь кажется сегодня сказал сказала сказать человек";
            case "spanish" ->
                    """
                    sido siendo vosotras vosotros sentid sentida sentidas sentido sentidos siente
                    sintiendo vosostras vosostros\
                    """;
            default -> "";
        };
    }

    private static List<String> words(String text) {
        return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
    }
}
