package io.capstan.transfer.read;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/// Names the code page that bytes were probably written in, and shows how they read in it, so that
/// a person can decide. Nothing is decoded by a guess alone.
///
/// A code page is likely where the characters beyond ASCII are letters of its languages, in the
/// cases in which they are written: "Müller" and not "M³ller", "Привет" and not "ПРиВеТ".
final class EncodingGuess {
    /// Bytes that are looked at.
    static final int MAX_BYTES = 4096;

    /// Characters that are shown before and after the first that is not in the encoding.
    private static final int SHOWN_BEFORE = 12;

    private static final int SHOWN_AFTER = 20;

    /// Less than this part of the characters beyond ASCII being letters, a code page is not named.
    private static final double LIKELY = 0.6;

    /// `letters`: those of its languages beyond ASCII, or a pattern for the names of its scripts.
    private record CodePage(String name, String letters, boolean isPattern) {
        static CodePage ofLetters(String name, String letters) {
            return new CodePage(name, letters, false);
        }

        static CodePage ofScripts(String name, String scripts) {
            return new CodePage(name, scripts, true);
        }

        double likelihood(String text) {
            int beyondAscii = 0;
            int fitting = 0;
            for (int i = 0; i < text.length(); i++) {
                if (text.charAt(i) < FIRST_BEYOND_ASCII) continue;
                beyondAscii++;
                char before = i == 0 ? ' ' : text.charAt(i - 1);
                char after = i + 1 == text.length() ? ' ' : text.charAt(i + 1);
                if (fits(before, text.charAt(i), after)) fitting++;
            }
            return beyondAscii == 0 ? 0 : (double) fitting / beyondAscii;
        }

        private boolean fits(char before, char c, char after) {
            if (Character.isUpperCase(c) && Character.isLowerCase(before)) return false;
            if (!isPattern) return letters.indexOf(c) >= 0;
            return c < FIRST_HALF_WIDTH
                    && !isAsciiLetter(before)
                    && !isAsciiLetter(after)
                    && Character.UnicodeScript.of(c).name().matches(letters);
        }

        private static boolean isAsciiLetter(char c) {
            return c < FIRST_BEYOND_ASCII && Character.isLetter(c);
        }
    }

    private static final char FIRST_BEYOND_ASCII = 0x80;

    /// Forms of letters for old terminals, which no file is full of.
    private static final char FIRST_HALF_WIDTH = 0xff00;

    private static final String WESTERN =
            "äöüßÄÖÜéèêëàâáãåæçñíìîïóòôõøœúùûÉÀÇÑÅÆØ°§€£©®«»–—‘’“”„…¡¿²³·";

    /// On a tie the first one counts.
    private static final List<CodePage> CODE_PAGES =
            List.of(
                    CodePage.ofLetters("windows-1252", WESTERN),
                    CodePage.ofLetters(
                            "windows-1250",
                            "ąćęłńóśźżĄĆĘŁŃÓŚŹŻáčďéěíňřšťúůýžÁČĎÉÍŘŠŤÚŽőűŐŰăâîşţöüäßÖÜ„”–€§°"),
                    CodePage.ofScripts("windows-1251", "CYRILLIC"),
                    CodePage.ofScripts("windows-1253", "GREEK"),
                    CodePage.ofLetters("windows-1254", WESTERN + "ğışĞİŞ"),
                    CodePage.ofScripts("windows-1255", "HEBREW"),
                    CodePage.ofScripts("windows-1256", "ARABIC"),
                    CodePage.ofScripts("windows-31j", "HIRAGANA|KATAKANA"),
                    CodePage.ofScripts("EUC-KR", "HANGUL"),
                    CodePage.ofScripts("GBK", "HAN"),
                    CodePage.ofLetters("IBM850", WESTERN),
                    CodePage.ofLetters("x-MacRoman", WESTERN));

    private EncodingGuess() {}

    /// What to tell of the byte at `from`, which begins no character of `encoding`. `end`: of the
    /// bytes.
    static String describe(TextEncoding encoding, byte[] all, int from, int end) {
        int start = lineStart(all, from);
        byte[] line = Arrays.copyOfRange(all, start, Math.min(end, from + MAX_BYTES));
        String problem = "not " + encoding.name() + " text";
        return likely(line)
                        .map(page ->
                                problem
                                        + ", but probably "
                                        + page.name()
                                        + ", in which it reads '"
                                        + excerpt(line, from - start, page.name())
                                        + "'; then say --encoding "
                                        + page.name())
                        .orElse(problem + "; name its encoding with --encoding")
                + ", or --encoding binary to store the bytes as they are";
    }

    private static int lineStart(byte[] all, int from) {
        int start = from;
        while (start > 0 && from - start < MAX_BYTES && all[start - 1] != '\n') start--;
        return start;
    }

    private static Optional<CodePage> likely(byte[] line) {
        Optional<CodePage> best = Optional.empty();
        double most = LIKELY;
        for (CodePage page : CODE_PAGES) {
            double likelihood = decoded(line, page.name()).map(page::likelihood).orElse(0.0);
            if (likelihood > most) {
                most = likelihood;
                best = Optional.of(page);
            }
        }
        return best;
    }

    /// A character that the end of the bytes cuts in two is left out.
    private static Optional<String> decoded(byte[] text, String charset) {
        if (!Charset.isSupported(charset)) return Optional.empty();
        CharBuffer out = CharBuffer.allocate(2 * text.length);
        CoderResult result =
                Charset.forName(charset).newDecoder().decode(ByteBuffer.wrap(text), out, false);
        return result.isError() ? Optional.empty() : Optional.of(out.flip().toString());
    }

    private static String excerpt(byte[] line, int place, String charset) {
        int from = Math.max(0, place - SHOWN_BEFORE);
        String text =
                new String(
                        line,
                        from,
                        Math.min(line.length - from, SHOWN_BEFORE + SHOWN_AFTER),
                        Charset.forName(charset));
        return text.lines().findFirst().orElse("").strip();
    }
}
