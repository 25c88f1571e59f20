package io.capstan.sql.type;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.icu.IcuLocale;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A collation of `pg_catalog`.
///
/// @param provider as in `pg_collation`: `d` for the default, `c` for the C library, `i` for ICU
public record BuiltInCollation(int oid, String name, char provider, String locale) {
    private static final int FIRST_LANGUAGE_OID = 14_000;

    private static final List<BuiltInCollation> BY_CODE_POINTS =
            List.of(
                    new BuiltInCollation(Collation.DEFAULT_OID, "default", 'd', "C"),
                    new BuiltInCollation(950, "C", 'c', "C"),
                    new BuiltInCollation(951, "POSIX", 'c', "POSIX"),
                    new BuiltInCollation(12_340, "ucs_basic", 'c', "C"),
                    new BuiltInCollation(12_341, "C.utf8", 'c', "C.utf8"));

    /// Loads ICU when it is first used. Definitions store the oids, so the list must not change.
    private static final class Languages {
        /// The names that dumps from common systems have. ICU stands in for the C library.
        private static final String OF_C_LIBRARY =
                "en_US en_GB en_AU en_CA de_DE de_AT de_CH fr_FR fr_CA es_ES it_IT nl_NL pl_PL pt_BR pt_PT ru_RU sv_SE da_DK fi_FI nb_NO cs_CZ tr_TR uk_UA ja_JP ko_KR zh_CN";

        static final List<BuiltInCollation> ALL = list();

        private static List<BuiltInCollation> list() {
            List<BuiltInCollation> all = new ArrayList<>();
            for (String locale : OF_C_LIBRARY.split(" ", -1)) {
                for (String name : List.of(locale, locale + ".utf8"))
                    all.add(
                            new BuiltInCollation(
                                    FIRST_LANGUAGE_OID + all.size(), name, 'c', locale + ".utf8"));
            }
            for (String tag :
                    Stream.concat(Stream.of("und"), IcuLocale.availableTags().stream()).toList())
                all.add(
                        new BuiltInCollation(
                                FIRST_LANGUAGE_OID + all.size(), tag + "-x-icu", 'i', tag));
            return List.copyOf(all);
        }
    }

    public static Stream<BuiltInCollation> all() {
        return Stream.concat(BY_CODE_POINTS.stream(), Languages.ALL.stream());
    }

    public static Optional<BuiltInCollation> find(Predicate<BuiltInCollation> test) {
        return BY_CODE_POINTS.stream()
                .filter(test)
                .findFirst()
                .or(() -> Languages.ALL.stream().filter(test).findFirst());
    }

    /// The rules for a locale as CREATE COLLATION names it; null for the order of code points.
    public static @Nullable IcuLocale rules(char provider, String locale) {
        if (provider == 'i') return new IcuLocale(locale);
        String language = locale.replaceFirst("(?i)\\.utf-?8$", "");
        if (language.equals("C") || language.equals("POSIX")) return null;
        String name = IcuLocale.unixName(language);
        if (find(known -> known.locale.equals(name.replace('_', '-')) || known.name.equals(name))
                        .isPresent()
                && name.contains("_")) return new IcuLocale(name);
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "could not create locale \"%s\": No such file or directory",
                locale);
    }

    public Collation collation() {
        return new Collation(
                oid,
                name,
                '"' + name + '"',
                rules(provider, locale),
                true,
                Collation.Derivation.IMPLICIT);
    }
}
