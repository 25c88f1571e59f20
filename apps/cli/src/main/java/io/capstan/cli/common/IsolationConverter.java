package io.capstan.cli.common;

import io.capstan.core.transaction.Isolation;
import java.util.Locale;
import picocli.CommandLine;

/// Reads the value of `--isolation`, also in the spellings of SQL and of `capstan check`.
public final class IsolationConverter implements CommandLine.ITypeConverter<Isolation> {
    @Override
    public Isolation convert(String text) {
        String label =
                text.toLowerCase(Locale.ROOT)
                        .replaceAll("[ _]", "-")
                        .replaceFirst("-isolation$", "");
        for (Isolation level : Isolation.values()) if (level.label().equals(label)) return level;
        throw new CommandLine.TypeConversionException(
                "use serializable, snapshot or read-committed, not '" + text + "'");
    }
}
