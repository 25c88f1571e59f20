package io.capstan.sql.session;

import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.store.Suspension;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Knows whether a session is working on the event loop, and stops work that would keep the loop
/// busy or cannot be repeated. The checks lie where the work is done, so they also cover defaults,
/// constraints and whatever else a statement sets off.
final class LoopBudget {
    /// The executor checks for interrupts every 128 steps, and for each large value. A pass with
    /// more checks goes on in a thread.
    private static final int MAX_CHECKS = 32;

    /// Their time and the size of their results are proportional to their arguments.
    private static final Set<String> CHEAP_FUNCTIONS =
            new TreeSet<>(
                    List.of(
                            """
                            = <> < <= > >= + - * / % & | # << >> || -> ->> #> #>> ? abs ceil \
                            ceiling floor mod sign length char_length octet_length lower upper \
                            substr substring left right btrim ltrim rtrim concat md5 cardinality \
                            array_length array_append now transaction_timestamp \
                            statement_timestamp current_timestamp current_date localtime \
                            localtimestamp date_trunc date_part extract timezone current_user \
                            session_user current_database current_setting pg_backend_pid version\
                            """
                                    .split(" ", -1)));

    /// What the session is doing on the loop.
    enum Work {
        NONE,
        /// It cannot be suspended.
        PREPARING,
        RUNNING
    }

    private Work work = Work.NONE;
    private int checksLeft;

    void begin(Work kind) {
        work = kind;
        checksLeft = MAX_CHECKS;
    }

    void end() {
        work = Work.NONE;
    }

    boolean maySuspend() {
        return work == Work.RUNNING;
    }

    void requireThread() {
        if (work != Work.NONE) throw Suspension.NEEDS_THREAD;
    }

    void countCheck() {
        if (work != Work.NONE && --checksLeft < 0) requireThread();
    }

    void beforeCall(FunctionDefinition function) {
        if (work != Work.NONE
                && (function.volatility() == Volatility.VOLATILE
                        || !CHEAP_FUNCTIONS.contains(function.name()))) requireThread();
    }
}
