package io.capstan.sql.expression;

import io.capstan.sql.relation.Traffic;
import java.util.ArrayList;
import java.util.List;

/// What the operators of one execution did, for EXPLAIN ANALYZE.
public final class ExecutionStatistics {
    private final List<Counter> counters = new ArrayList<>();

    /// How often one operator started, and how many rows it returned in total.
    public static final class Counter {
        private final Object operator;
        private final Traffic traffic = new Traffic();
        private long loops;
        private long rows;
        private long loopsAtShards;

        private Counter(Object operator) {
            this.operator = operator;
        }

        /// For the use of a table, which is counted like an operator.
        public Traffic traffic() {
            return traffic;
        }

        public void countLoop() {
            loops++;
        }

        public boolean hasRun() {
            return loops > 0;
        }

        public void countRow() {
            rows++;
        }

        public void countRows(int count) {
            rows += count;
        }

        /// For a hash table that shards have searched so often, and with so many matches.
        public void countAtShards(int searches, int matches) {
            loops += searches;
            loopsAtShards += searches;
            rows += matches;
        }

        public long loopsAtShards() {
            return loopsAtShards;
        }

        /// As in PostgreSQL, the rows are an average per loop.
        public String summary() {
            return loops == 0
                    ? "(never executed)"
                    : "(actual rows=" + Math.round((double) rows / loops) + " loops=" + loops + ")";
        }
    }

    @SuppressWarnings("ReferenceEquality") // Equal operators in two places are counted apart.
    public Counter of(Object operator) {
        for (Counter counter : counters) {
            if (counter.operator == operator) {
                return counter;
            }
        }
        counters.add(new Counter(operator));
        return counters.getLast();
    }
}
