package io.capstan.sql.search;

import io.capstan.core.Bytes;
import io.capstan.sql.search.library.Accents;
import io.capstan.sql.search.library.Snowball;
import org.jspecify.annotations.Nullable;

/// Turns a token into its lexeme.
public sealed interface Dictionary {
    /// What [#lexize] returns for a word that is not worth indexing.
    String STOP_WORD = "";

    /// Null if the dictionary does not know the token.
    @Nullable String lexize(String token);

    /// Whether the next dictionary gets the result as its token.
    default boolean isFilter() {
        return false;
    }

    /// Lowers the case. Without `accepts` it only recognizes the stop words of a language.
    record Simple(@Nullable String stopWords, boolean accepts) implements Dictionary {
        @Override
        public @Nullable String lexize(String token) {
            String word = Characters.lowerCase(token);
            if (word.isEmpty() || (stopWords != null && Snowball.isStopWord(stopWords, word)))
                return STOP_WORD;
            return accepts ? word : null;
        }
    }

    /// Removes accents, and leaves the rest to the next dictionary.
    record Unaccent() implements Dictionary {
        @Override
        public @Nullable String lexize(String token) {
            String plain = Accents.remove(token);
            return plain.equals(token) ? null : plain;
        }

        @Override
        public boolean isFilter() {
            return true;
        }
    }

    /// Lowers the case and removes the ending.
    record Stemmer(String language, @Nullable String stopWords) implements Dictionary {
        /// A longer token is no word of any language, and is not stemmed.
        private static final int MAX_WORD_BYTES = 1000;

        @Override
        public String lexize(String token) {
            String word = Characters.lowerCase(token);
            if (token.length() > MAX_WORD_BYTES / 3 && Bytes.utf8(token).length() > MAX_WORD_BYTES)
                return word;
            if (word.isEmpty() || (stopWords != null && Snowball.isStopWord(stopWords, word)))
                return STOP_WORD;
            String stem = Snowball.stem(language, word);
            return stem.isEmpty() ? word : stem;
        }
    }
}
