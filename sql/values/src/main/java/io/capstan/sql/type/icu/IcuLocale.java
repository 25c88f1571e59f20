package io.capstan.sql.type.icu;

import com.ibm.icu.lang.UCharacter;
import com.ibm.icu.text.CollationKey;
import com.ibm.icu.text.Collator;
import com.ibm.icu.util.ULocale;
import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The order and the letter cases of one language. This is the only class that uses ICU.
///
/// Indexes store the sort keys, which differ between releases of ICU. The library's version is
/// therefore a part of the stored format: every definition records [#KEY_VERSION], and
/// `CollationKeysTest` fails if a key changes.
public final class IcuLocale {
    /// Stands for the sort keys of ICU 72.
    public static final int KEY_VERSION = 1;

    private final String tag;
    private final ULocale locale;
    private final Collator collator;

    /// Takes a language tag such as `de-u-co-phonebk`, or ICU's `de@collation=phonebook`.
    public IcuLocale(String tag) {
        this.tag = tag;
        try {
            locale =
                    tag.contains("@") || tag.contains("_")
                            ? new ULocale(tag)
                            : ULocale.forLanguageTag(tag);
            collator = Collator.getInstance(locale).freeze();
        } catch (IllegalArgumentException | UnsupportedOperationException invalid) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "could not open collator for locale \"" + tag + "\"",
                    invalid);
        }
    }

    public static List<String> availableTags() {
        return Arrays.stream(ULocale.getAvailableLocales())
                .map(ULocale::toLanguageTag)
                .sorted()
                .toList();
    }

    /// `en_US` for what Windows calls `English_United States.1252`; any other name as it is.
    public static String unixName(String name) {
        if (!name.matches("[A-Z][a-z]+_.*")) return name;
        String words = name.replaceFirst("\\.\\d+$", "");
        for (ULocale each : ULocale.getAvailableLocales())
            if (words.equals(
                    each.getDisplayLanguage(ULocale.ENGLISH)
                            + "_"
                            + each.getDisplayCountry(ULocale.ENGLISH)))
                return each.getLanguage() + "_" + each.getCountry();
        return name;
    }

    public String tag() {
        return tag;
    }

    /// Ends with the byte 0, and has no other.
    public Bytes sortKey(String text) {
        CollationKey key = collator.getCollationKey(text);
        return Bytes.wrap(key.toByteArray());
    }

    public int compare(String a, String b) {
        return collator.compare(a, b);
    }

    public String lower(String text) {
        return UCharacter.toLowerCase(locale, text);
    }

    public String upper(String text) {
        return UCharacter.toUpperCase(locale, text);
    }

    public String title(String text) {
        return UCharacter.toTitleCase(locale, text, null);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof IcuLocale that && that.tag.equals(tag);
    }

    @Override
    public int hashCode() {
        return tag.hashCode();
    }
}
