package io.capstan.sql.search.library;

import java.text.Normalizer;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Removes the accents of Latin and Greek letters, and spells ligatures and typographic signs in
/// ASCII, as the extension `unaccent` does.
public final class Accents {
    /// Characters that Unicode does not decompose, each followed by its replacement.
    private static final String SPELLINGS =
            """
             ¡! ©(C) «<< ®(R) ±+/- »>> ¿? ÆAE ÐD ×* ØO ÞTH ßss æae ðd ÷/ øo þth ĐD đd ĦH ħh ıi ĸq ĿL \
            ŀl ŁL łl ŉ'n ŊN ŋn ŒOE œoe ŦT ŧt ƀb ƁB ƂB ƃb ƇC ƈc ƉD ƊD ƋD ƌd ƐE ƑF ƒf ƓG ƕhv ƖI ƗI ƘK \
            ƙk ƚl ƝN ƞn ƢOI ƣoi ƤP ƥp ƫt ƬT ƭt ƮT ƲV ƳY ƴy ƵZ ƶz ǤG ǥg ẞSS ЁЕ ёе ‐- ‑- ‒- –- —- ―- \
            ‖|| ‘' ’' ‚, ‛' “" ”" „,, ‟" ′' ″" ‹< ›> ⁄/ −- ℃°C ℉°F ℗(P) \
            \u00ad- ȷj ȸdb ȹqp ɛe ɡg ʹ' ʺ" ʻ' ʼ' ʽ' ˆ^ ˜~ ⁅[ ⁆] ⁎* ₹Rs ₺TL \
            """;

    /// The names of letters with a hook, stroke or the like, which have no decomposition.
    private static final Pattern MODIFIED_LETTER =
            Pattern.compile(
                    "LATIN (SMALL LETTER|CAPITAL LETTER|LETTER SMALL CAPITAL) ([A-Z])( WITH .*| BAR)?");

    private Accents() {}

    public static String remove(String text) {
        var plain = new StringBuilder(text.length());
        text.codePoints()
                .forEach(c -> plain.append(c < 128 ? Character.toString(c) : replacement(c)));
        return plain.toString();
    }

    private static String replacement(int c) {
        String character = Character.toString(c);
        int listed = SPELLINGS.indexOf(" " + character);
        if (listed >= 0) return SPELLINGS.substring(listed + 2, SPELLINGS.indexOf(' ', listed + 2));
        if (c >= 0x300 && c <= 0x362) return "";
        Character.UnicodeScript script = Character.UnicodeScript.of(c);
        if (script == Character.UnicodeScript.GREEK && Character.isLetter(c))
            return decompose(character, Normalizer.Form.NFD);
        boolean isSign =
                (c >= 0xbc && c <= 0xbe)
                        || (c >= 0x2024 && c <= 0x2049)
                        || (c >= 0x2100 && c <= 0x217f && c != 0x2122)
                        || (c >= 0xff01 && c <= 0xff5e);
        if (!isSign
                && (script != Character.UnicodeScript.LATIN
                        || !(Character.getType(c) <= Character.TITLECASE_LETTER))) return character;
        String ascii = decompose(character, Normalizer.Form.NFKD).replace('⁄', '/');
        if (!ascii.isBlank() && ascii.chars().allMatch(part -> part < 128)) return ascii;
        Matcher name =
                MODIFIED_LETTER.matcher(Objects.requireNonNullElse(Character.getName(c), ""));
        if (!name.matches()) return character;
        return name.group(1).equals("SMALL LETTER")
                ? name.group(2).toLowerCase(Locale.ROOT)
                : name.group(2);
    }

    private static String decompose(String character, Normalizer.Form form) {
        return Normalizer.normalize(character, form).replaceAll("\\p{Mn}", "");
    }
}
