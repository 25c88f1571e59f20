package io.capstan.sql.system;

/// The fixed oids of PostgreSQL that system tables refer to.
final class Oids {
    /// The session's user, who is the only role and owns everything.
    static final int OWNER = 10;

    static final int HEAP = 2;
    static final int BTREE = 403;
    static final int INTERNAL_LANGUAGE = 12;
    static final int DEFAULT_COLLATION = 100;
    static final int C_COLLATION = 950;
    static final int POSIX_COLLATION = 951;
    static final int DEFAULT_TABLESPACE = 1663;
    static final int PG_CLASS = 1259;
    static final int PG_CONSTRAINT = 2606;
    static final int PG_NAMESPACE = 2615;
    static final int PG_CATALOG = 11;
    static final int INFORMATION_SCHEMA = 13_000;

    private Oids() {}
}
