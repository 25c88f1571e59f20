package io.capstan.sql.schema;

import java.util.Locale;

/// What follows USING in CREATE INDEX. Their names are stored.
public enum IndexMethod {
    BTREE(403),
    HASH(405),
    GIST(783),
    GIN(2742),
    SPGIST(4000),
    BRIN(3580),
    /// This and the next are pgvector's, which has no fixed oids. Both are the same index here.
    HNSW(9901),
    IVFFLAT(9902);

    public final int oid;

    IndexMethod(int oid) {
        this.oid = oid;
    }

    public String sqlName() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// Whether it finds the rows near a vector. It is inverted, but has no tokens.
    public boolean isApproximate() {
        return this == HNSW || this == IVFFLAT;
    }

    /// Whether a row has an entry for each token of each part, instead of one for all its values.
    public boolean isInverted() {
        return this != BTREE && this != BRIN;
    }
}
