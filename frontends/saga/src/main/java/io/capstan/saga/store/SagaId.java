package io.capstan.saga.store;

/// The id of a saga. One that SQL has started belongs to its database and owner, so nobody else can
/// take or lock it. Keys and records have the [full form][#toString], `NAME@DATABASE@OWNER`.
///
/// @param name what the user has chosen
/// @param database its identity, which outlasts a rename; empty if the name is one of the whole
///   cluster
/// @param owner empty if all owners share the name
public record SagaId(String name, String database, String owner) {
    static final String SEPARATOR = "@";

    public static SagaId ofCluster(String name) {
        return new SagaId(name, "", "");
    }

    public static SagaId parse(String full) {
        String[] parts = full.split(SEPARATOR, 3);
        return parts.length == 3 ? new SagaId(parts[0], parts[1], parts[2]) : ofCluster(full);
    }

    public boolean isVisibleIn(String other) {
        return database.isEmpty() || database.equals(other);
    }

    @Override
    public String toString() {
        return database.isEmpty() ? name : String.join(SEPARATOR, name, database, owner);
    }
}
