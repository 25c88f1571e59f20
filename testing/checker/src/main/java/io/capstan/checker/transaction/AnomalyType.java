package io.capstan.checker.transaction;

/// The anomalies of transactions, the most severe first.
enum AnomalyType {
    GARBAGE_READ("garbage-read", "a read found a value that nobody wrote"),
    DUPLICATE_ELEMENTS("duplicate-elements", "one append took effect twice"),
    G0("G0", "transactions wrote in contradictory orders (write cycle)"),
    G1A("G1a", "a read found a write of a failed transaction (aborted read)"),
    DIRTY_UPDATE("dirty-update", "a committed write built on one of a failed transaction"),
    G1B("G1b", "a read found an unfinished state of another transaction (intermediate read)"),
    INCOMPATIBLE_ORDER("incompatible-order", "no single order of appends explains a list"),
    FUTURE_READ("future-read", "a transaction read what it wrote only later"),
    MISSED_OWN_WRITE("internal", "a transaction did not read its own writes"),
    G1C("G1c", "information flowed in a circle"),
    NON_REPEATABLE_READ("internal", "a key changed between two reads of one transaction"),
    LOST_UPDATE(
            "lost-update", "two transactions read the same version of a key, and both changed it"),
    G_SINGLE("G-single", "a transaction missed a write of one that comes before it"),
    LONG_FORK(
            "long-fork",
            "two transactions saw two writes in opposite orders (a case of G-nonadjacent)"),
    G_NONADJACENT(
            "G-nonadjacent",
            "transactions read from snapshots that fit no single order of commits"),
    G2_ITEM("G2-item", "transactions missed each other's writes (write skew)"),
    G2("G2", "transactions missed each other's writes, at least one in a scan (phantom)");

    private final String label;
    private final String meaning;

    AnomalyType(String label, String meaning) {
        this.label = label;
        this.meaning = meaning;
    }

    String label() {
        return label;
    }

    String meaning() {
        return meaning;
    }
}
