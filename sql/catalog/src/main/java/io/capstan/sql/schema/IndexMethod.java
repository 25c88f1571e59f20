package io.capstan.sql.schema;

import java.util.Locale;

/// What follows USING in CREATE INDEX. Their names are stored.
public enum IndexMethod {
    BTREE(403),
    HASH(405),
    GIST(783),
    GIN(2742),
    SPGIST(4000),
    BRIN(3580);

    public final int oid;

    IndexMethod(int oid) {
        this.oid = oid;
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether a row has an entry for each token of each part, instead of one for all its values.
    public boolean isInverted() {
        return this != BTREE && this != BRIN;
    }
}
