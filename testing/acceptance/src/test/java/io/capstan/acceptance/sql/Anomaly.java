package io.capstan.acceptance.sql;

import io.capstan.acceptance.sql.Interleaving.History;
import java.util.List;
import java.util.function.Predicate;

/// The anomalies of Martin Kleppmann's Hermitage suite, each with steps that provoke it and a test
/// of whether it happened. The tests do not prescribe which transaction must fail, or when.
record Anomaly(String name, Level preventedFrom, String steps, Predicate<History> happened) {
    /// The isolation levels, weakest first.
    enum Level {
        READ_COMMITTED,
        REPEATABLE_READ,
        SERIALIZABLE
    }

    static final List<Anomaly> ALL =
            List.of(
                    new Anomaly(
                            "G0, write cycle",
                            Level.READ_COMMITTED,
                            """
                            1 update h set v = 11 where id = 1
                            2~update h set v = 12 where id = 1
                            2~update h set v = 22 where id = 2
                            1 update h set v = 21 where id = 2
                            """,
                            history -> !history.rows().matches("11,21|12,22")),
                    new Anomaly(
                            "G1a, aborted read",
                            Level.READ_COMMITTED,
                            """
                            1 update h set v = 101 where id = 1
                            2 select v from h where id = 1
                            1 rollback
                            2 select v from h where id = 1
                            """,
                            history -> !history.readBy(2).equals("10|10")),
                    new Anomaly(
                            "G1b, intermediate read",
                            Level.READ_COMMITTED,
                            """
                            1 update h set v = 101 where id = 1
                            2 select v from h where id = 1
                            1 update h set v = 11 where id = 1
                            1 commit
                            2 select v from h where id = 1
                            """,
                            history -> !history.readBy(2).matches("10\\|1[01]")),
                    new Anomaly(
                            "G1c, circular information flow",
                            Level.READ_COMMITTED,
                            """
                            1 update h set v = 11 where id = 1
                            2 update h set v = 22 where id = 2
                            1 select v from h where id = 2
                            2 select v from h where id = 1
                            """,
                            history ->
                                    history.readBy(1).equals("22")
                                            || history.readBy(2).equals("11")),
                    new Anomaly(
                            "OTV, observed transaction vanishes",
                            Level.READ_COMMITTED,
                            """
                            1 update h set v = v + 1
                            2~update h set v = 12 where id = 1
                            1 commit
                            3 select v from h where id = 1
                            2 update h set v = 22 where id = 2
                            3 select v from h where id = 2
                            2 commit
                            3 select v from h order by id
                            """,
                            history -> !history.readBy(3).matches("11\\|21\\|(11,21|12,22)")),
                    new Anomaly(
                            "PMP, predicate with many preceders",
                            Level.REPEATABLE_READ,
                            """
                            1 select v from h where v = 30
                            2 insert into h values (3, 30)
                            2 commit
                            1 select v from h where v % 3 = 0
                            """,
                            history -> history.readBy(1).contains("30")),
                    new Anomaly(
                            "PMP in a write",
                            Level.REPEATABLE_READ,
                            """
                            1 update h set v = v + 10
                            2~delete from h where v = 20
                            1 commit
                            2 select v from h where v = 20
                            """,
                            history -> history.readBy(2).equals("20")),
                    new Anomaly(
                            "P4, lost update",
                            Level.REPEATABLE_READ,
                            """
                            1 select v from h where id = 1
                            2 select v from h where id = 1
                            1 update h set v = 11 where id = 1
                            2~update h set v = 11 where id = 1
                            """,
                            History::allCommitted),
                    new Anomaly(
                            "G-single, read skew",
                            Level.REPEATABLE_READ,
                            """
                            1 select v from h where id = 1
                            2 update h set v = v + 2
                            2 commit
                            1 select v from h where id = 2
                            """,
                            history -> !history.readBy(1).equals("10|20")),
                    new Anomaly(
                            "G-single with predicates",
                            Level.REPEATABLE_READ,
                            """
                            1 select v from h where v % 5 = 0
                            2 update h set v = 12 where v = 10
                            2 commit
                            1 select v from h where v % 3 = 0
                            """,
                            history -> history.readBy(1).contains("12")),
                    new Anomaly(
                            "G-single in a write",
                            Level.REPEATABLE_READ,
                            """
                            1 select v from h where id = 1
                            2 update h set v = v + 2
                            2 commit
                            1 delete from h where v = 20
                            """,
                            History::allCommitted),
                    new Anomaly(
                            "G2-item, write skew",
                            Level.SERIALIZABLE,
                            """
                            1 select v from h where id in (1, 2)
                            2 select v from h where id in (1, 2)
                            1 update h set v = 11 where id = 1
                            2 update h set v = 21 where id = 2
                            """,
                            History::allCommitted),
                    new Anomaly(
                            "G2, anti-dependency cycle",
                            Level.SERIALIZABLE,
                            """
                            1 select v from h where v % 3 = 0
                            2 select v from h where v % 3 = 0
                            1 insert into h values (3, 30)
                            2 insert into h values (4, 42)
                            """,
                            History::allCommitted),
                    new Anomaly(
                            "G2 through a read-only transaction",
                            Level.SERIALIZABLE,
                            """
                            1 select v from h
                            2 update h set v = 25 where id = 2
                            2 commit
                            3 select v from h
                            3 commit
                            1 update h set v = 0 where id = 1
                            """,
                            History::allCommitted));

    /// Whether a statement must overlap another. On a slow machine it may come too late for that.
    boolean dependsOnTiming() {
        return steps.contains("~");
    }
}
