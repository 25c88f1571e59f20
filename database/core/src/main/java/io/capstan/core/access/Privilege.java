package io.capstan.core.access;

import java.util.Locale;

/// What a grant allows. The words are stored, and never change.
public enum Privilege {
    READ,
    WRITE,
    CREATE,
    /// Changing and dropping a table, and all other privileges on it.
    ADMINISTER;

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
