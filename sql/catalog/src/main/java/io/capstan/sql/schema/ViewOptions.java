package io.capstan.sql.schema;

import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// The options of a view, which the catalog keeps as [ObjectProperty#STORAGE_OPTIONS].
public record ViewOptions(
        CheckOption checkOption, boolean securityBarrier, boolean securityInvoker) {
    /// Which conditions a row must satisfy that is written through the view.
    public enum CheckOption {
        NONE,
        /// The view's own.
        LOCAL,
        /// Also those of all views below it.
        CASCADED
    }

    public static ViewOptions of(SqlCatalog catalog, int viewOid) {
        List<String> words = ObjectProperty.STORAGE_OPTIONS.of(catalog, viewOid);
        return new ViewOptions(
                CheckOption.valueOf(value(words, "check_option", "none").toUpperCase(Locale.ROOT)),
                isOn(words, "security_barrier"),
                isOn(words, "security_invoker"));
    }

    private static boolean isOn(List<String> words, String name) {
        return Objects.equals(
                TextFormat.parse(SqlType.BOOL, value(words, name, "off"), TypeContext.UTC), true);
    }

    private static String value(List<String> words, String name, String ifAbsent) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse(ifAbsent);
    }
}
