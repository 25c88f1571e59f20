package io.capstan.core.compat;

import io.capstan.core.Invariant;
import io.capstan.core.consistency.Trait;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// The text in which a `TablePolicy` holds its protocol: the name, the letters of the [Trait]s, and
/// the protocol's own options.
///
/// | text | |
/// | --- | --- |
/// | `raft` | a protocol of the first release: its traits follow from the rest of the policy |
/// | `primary_backup;OLMER;ack=sync;min_in_sync=2` | as the catalog has it |
/// | `primary_backup;;ack=sync` | as a client asks for it; the node adds defaults and traits |
public final class ProtocolText {
    public static final char SEPARATOR = ';';

    /// Stands before the text of a table that keeps prefixes.
    private static final String PREFIX_MARK = "prefix ";

    private ProtocolText() {}

    public static String withPrefixMark(String text) {
        return PREFIX_MARK + text;
    }

    public static boolean hasPrefixMark(String text) {
        return text.startsWith(PREFIX_MARK);
    }

    public static String withoutPrefixMark(String text) {
        return text.substring(PREFIX_MARK.length());
    }

    public static String of(String name, Set<Trait> traits, Map<String, String> options) {
        StringBuilder text = new StringBuilder(checked(name)).append(SEPARATOR);
        for (Trait trait : Trait.values()) if (traits.contains(trait)) text.append(trait.letter);
        new TreeMap<>(options)
                .forEach((key, value) -> text.append(SEPARATOR).append(checked(key + "=" + value)));
        return text.toString();
    }

    private static String checked(String part) {
        Invariant.check(part.indexOf(SEPARATOR) < 0, "'%s' in the text of a protocol", part);
        return part;
    }

    public static boolean isName(String text) {
        return text.indexOf(SEPARATOR) < 0;
    }

    public static String name(String text) {
        return isName(text) ? text : text.substring(0, text.indexOf(SEPARATOR));
    }

    /// Clients ask this for every request, so it allocates nothing.
    public static boolean has(String text, Trait trait) {
        int at = text.indexOf(SEPARATOR) + 1;
        for (; at < text.length() && text.charAt(at) != SEPARATOR; at++)
            if (text.charAt(at) == trait.letter) return true;
        return false;
    }

    public static SortedMap<String, String> options(String text) {
        SortedMap<String, String> options = new TreeMap<>();
        String[] parts = text.split(String.valueOf(SEPARATOR), -1);
        for (int i = 2; i < parts.length; i++) {
            String[] option = parts[i].split("=", 2);
            options.put(option[0], option.length > 1 ? option[1] : "");
        }
        return options;
    }
}
