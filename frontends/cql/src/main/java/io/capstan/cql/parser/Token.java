package io.capstan.cql.parser;

import io.capstan.cql.type.Identifiers;

/// A word, constant or symbol, and where it begins. A word's text is in lower case.
record Token(Sort sort, String text, int from, int until) {
    enum Sort {
        WORD,
        QUOTED_NAME,
        STRING,
        INTEGER,
        FLOAT,
        UUID,
        HEX,
        DURATION,
        SYMBOL,
        END
    }

    boolean is(String wordOrSymbol) {
        return (sort == Sort.WORD || sort == Sort.SYMBOL) && text.equals(wordOrSymbol);
    }

    boolean isName() {
        return sort == Sort.QUOTED_NAME
                || (sort == Sort.WORD
                        && !Identifiers.isReserved(text)
                        && !is("true")
                        && !is("false"));
    }
}
