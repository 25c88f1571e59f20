package io.capstan.sql.schema;

import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The extensions that CREATE EXTENSION accepts, because what they offer is built in.
public enum Extension {
    BTREE_GIN("btree_gin", "1.3", "support for indexing common datatypes in GIN", ""),
    BTREE_GIST("btree_gist", "1.7", "support for indexing common datatypes in GiST", ""),
    CITEXT("citext", "1.6", "data type for case-insensitive character strings", "citext"),
    HSTORE("hstore", "1.8", "data type for storing sets of (key, value) pairs", ""),
    LTREE("ltree", "1.2", "data type for hierarchical tree-like structures", ""),
    PG_STAT_STATEMENTS(
            "pg_stat_statements",
            "1.10",
            "track planning and execution statistics of all SQL statements executed",
            "pg_stat_statements pg_stat_statements_reset"),
    PG_TRGM(
            "pg_trgm",
            "1.6",
            "text similarity measurement and index searching based on trigrams",
            "similarity word_similarity strict_word_similarity show_trgm show_limit set_limit"),
    PGCRYPTO(
            "pgcrypto",
            "1.3",
            "cryptographic functions",
            "crypt digest gen_random_bytes gen_salt hmac"),
    PLPGSQL("plpgsql", "1.0", "PL/pgSQL procedural language", ""),
    UNACCENT("unaccent", "1.1", "text search dictionary that removes accents", "unaccent"),
    UUID_OSSP(
            "uuid-ossp",
            "1.1",
            "generate universally unique identifiers (UUIDs)",
            "uuid_generate_v1 uuid_generate_v1mc uuid_generate_v3 uuid_generate_v4 uuid_generate_v5 uuid_nil uuid_ns_dns uuid_ns_url uuid_ns_oid uuid_ns_x500"),
    VECTOR("vector", "0.8.1", "data types and distances for exact searches of vectors", "");

    private final String sqlName;
    private final String version;
    private final String comment;
    private final String members;

    Extension(String sqlName, String version, String comment, String members) {
        this.sqlName = sqlName;
        this.version = version;
        this.comment = comment;
        this.members = members;
    }

    public static Optional<Extension> named(String name) {
        return Stream.of(values()).filter(extension -> extension.sqlName.equals(name)).findFirst();
    }

    /// Whether a call may name this built-in function in the schema of an extension.
    public static boolean anyOffers(String function) {
        return function.equals("gen_random_uuid")
                || Stream.of(values()).anyMatch(extension -> extension.offers(function));
    }

    public String sqlName() {
        return sqlName;
    }

    public List<TypeKind> types() {
        return switch (this) {
            case CITEXT -> List.of(TypeKind.CITEXT);
            case HSTORE -> List.of(TypeKind.HSTORE);
            case LTREE -> List.of(TypeKind.LTREE, TypeKind.LQUERY, TypeKind.LTXTQUERY);
            case VECTOR -> List.of(TypeKind.VECTOR, TypeKind.HALFVEC, TypeKind.SPARSEVEC);
            case BTREE_GIN,
                    BTREE_GIST,
                    PG_STAT_STATEMENTS,
                    PG_TRGM,
                    PGCRYPTO,
                    PLPGSQL,
                    UNACCENT,
                    UUID_OSSP ->
                    List.of();
        };
    }

    public String version() {
        return version;
    }

    public String comment() {
        return comment;
    }

    /// Whether a type, function or view of this name is always there, but in PostgreSQL only with
    /// the extension.
    public boolean offers(String member) {
        return List.of(members.split(" ", -1)).contains(member);
    }
}
