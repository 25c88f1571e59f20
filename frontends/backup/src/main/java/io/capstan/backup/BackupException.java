package io.capstan.backup;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A backup or restore that cannot go on. The message names the cause and the remedy.
public class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BackupException(String format, @Nullable Object... values) {
        super(String.format(Locale.ROOT, format, values));
    }
}
