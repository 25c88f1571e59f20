package io.capstan.client.saga;

import java.util.List;

/// One operation of a step on key-value tables, as in `capstan kv txn`. Keys, values and amounts
/// may have references such as `${input.account}`; names of tables may not.
public sealed interface KeyOperation {
    String table();

    String key();

    /// Puts the row's value into the field `as` of the step's result; null if there is no row.
    record Get(String table, String key, String as) implements KeyOperation {
        public Get {
            check(table, key);
            InvalidSagaException.requireName("a result", as);
        }
    }

    record Put(String table, String key, String value) implements KeyOperation {
        public Put {
            check(table, key, value);
        }
    }

    record Delete(String table, String key) implements KeyOperation {
        public Delete {
            check(table, key);
        }
    }

    /// Adds an exact decimal; no row counts as 0. `-${input.price}` subtracts.
    record Add(String table, String key, String amount) implements KeyOperation {
        public Add {
            check(table, key, amount);
            requireNumber(amount);
        }
    }

    /// Refuses the step unless the comparison holds. `EXISTS` and `ABSENT` ignore `value`.
    record Require(String table, String key, Comparison comparison, String value)
            implements KeyOperation {
        public Require {
            check(table, key, value);
            if (comparison.comparesNumbers()) requireNumber(value);
        }
    }

    /// `EQUAL` and `NOT_EQUAL` compare bytes. The later ones compare numbers, with 0 for no row.
    enum Comparison {
        EXISTS("exists"),
        ABSENT("absent"),
        EQUAL("="),
        NOT_EQUAL("!="),
        LESS("<"),
        AT_MOST("<="),
        GREATER(">"),
        AT_LEAST(">=");

        private final String symbol;

        Comparison(String symbol) {
            this.symbol = symbol;
        }

        public String symbol() {
            return symbol;
        }

        public boolean comparesNumbers() {
            return compareTo(LESS) >= 0;
        }
    }

    private static void check(String table, String... templates) {
        InvalidSagaException.unless(
                table.matches("[A-Za-z_][\\w.-]{0,62}"), "'" + table + "' cannot name a table");
        InvalidSagaException.unless(
                !table.equals("system") && !table.startsWith("sql."),
                "the table " + table + " belongs to the cluster; for SQL tables, use a SQL step");
        List.of(templates).forEach(Template::parse);
    }

    private static void requireNumber(String template) {
        InvalidSagaException.unless(
                !Template.parse(template).references().isEmpty()
                        || template.matches("[-+]?[0-9]+(\\.[0-9]+)?"),
                "'" + template + "' is no number, such as 10 or -0.50");
    }
}
