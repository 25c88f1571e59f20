package io.capstan.sql.search;

import java.util.Locale;

/// The kinds of token that the default parser tells apart, in the order of their numbers.
public enum TokenKind {
    ASCIIWORD("Word, all ASCII"),
    WORD("Word, all letters"),
    NUMWORD("Word, letters and digits"),
    EMAIL("Email address"),
    URL("URL"),
    HOST("Host"),
    SFLOAT("Scientific notation"),
    VERSION("Version number"),
    HWORD_NUMPART("Hyphenated word part, letters and digits"),
    HWORD_PART("Hyphenated word part, all letters"),
    HWORD_ASCIIPART("Hyphenated word part, all ASCII"),
    BLANK("Space symbols"),
    TAG("XML tag"),
    PROTOCOL("Protocol head"),
    NUMHWORD("Hyphenated word, letters and digits"),
    ASCIIHWORD("Hyphenated word, all ASCII"),
    HWORD("Hyphenated word, all letters"),
    URL_PATH("URL path"),
    FILE("File or path name"),
    FLOAT("Decimal notation"),
    INT("Signed integer"),
    UINT("Unsigned integer"),
    ENTITY("XML entity");

    public final String description;

    TokenKind(String description) {
        this.description = description;
    }

    /// Configurations store it.
    @SuppressWarnings("EnumOrdinal")
    public int number() {
        return ordinal() + 1;
    }

    public String alias() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether the parts of the token follow it as tokens of their own.
    boolean isCompound() {
        return this == URL || this == NUMHWORD || this == ASCIIHWORD || this == HWORD;
    }

    boolean isNumber() {
        return this == SFLOAT || this == VERSION || this == FLOAT || this == INT || this == UINT;
    }

    boolean isMarkupOrSpace() {
        return this == BLANK || this == TAG || this == PROTOCOL || this == ENTITY;
    }
}
