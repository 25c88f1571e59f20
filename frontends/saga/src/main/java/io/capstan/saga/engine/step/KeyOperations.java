package io.capstan.saga.engine.step;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.saga.KeyOperation;
import io.capstan.client.saga.SagaValue;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import java.math.BigDecimal;
import java.util.Optional;
import java.util.regex.Pattern;

/// Applies the operations of a step to its transaction.
record KeyOperations(Transaction transaction, Values values) {
    private static final Pattern NUMBER = Pattern.compile("[-+]?[0-9]{1,1000}(\\.[0-9]{1,1000})?");

    /// Throws a [StepFailure] if the row does not allow the operation.
    void apply(KeyOperation operation, Table table, Bytes key) {
        switch (operation) {
            case KeyOperation.Get get ->
                    values.addToResult(get.as(), SagaValue.of(read(table, key).orElse(null)));
            case KeyOperation.Put put ->
                    transaction.put(table, key, Bytes.utf8(values.text(put.value())));
            case KeyOperation.Delete _ -> transaction.delete(table, key);
            case KeyOperation.Add add -> {
                Optional<Row> row = transaction.getForUpdate(table, key);
                BigDecimal sum = numberIn(row, key).add(number(values, add.amount()));
                transaction.put(table, key, Bytes.utf8(sum.toPlainString()));
            }
            case KeyOperation.Require require -> {
                if (!holds(require, transaction.get(table, key), key))
                    throw StepFailure.refused(describe(require, key) + " does not hold");
            }
        }
    }

    private Optional<String> read(Table table, Bytes key) {
        Optional<Bytes> value = transaction.get(table, key).map(Row::value);
        if (value.isPresent() && !Bytes.utf8(value.get().utf8()).equals(value.get()))
            throw StepFailure.refused("the value of " + key.utf8() + " is no text in UTF-8");
        return value.map(Bytes::utf8);
    }

    private boolean holds(KeyOperation.Require require, Optional<Row> row, Bytes key) {
        return switch (require.comparison()) {
            case EXISTS -> row.isPresent();
            case ABSENT -> row.isEmpty();
            case EQUAL -> isEqual(require, row);
            case NOT_EQUAL -> !isEqual(require, row);
            case LESS -> compare(require, row, key) < 0;
            case AT_MOST -> compare(require, row, key) <= 0;
            case GREATER -> compare(require, row, key) > 0;
            case AT_LEAST -> compare(require, row, key) >= 0;
        };
    }

    private boolean isEqual(KeyOperation.Require require, Optional<Row> row) {
        return row.map(Row::value).equals(Optional.of(Bytes.utf8(values.text(require.value()))));
    }

    private int compare(KeyOperation.Require require, Optional<Row> row, Bytes key) {
        return numberIn(row, key).compareTo(number(values, require.value()));
    }

    private String describe(KeyOperation.Require require, Bytes key) {
        String condition =
                key.utf8()
                        + " "
                        + require.comparison().symbol()
                        + " "
                        + values.text(require.value());
        return "`" + condition.strip() + "` in table " + require.table();
    }

    private static BigDecimal numberIn(Optional<Row> row, Bytes key) {
        String text = row.map(found -> found.value().utf8()).orElse("0");
        if (NUMBER.matcher(text).matches()) return new BigDecimal(text);
        throw StepFailure.refused("the value of " + key.utf8() + " is no number");
    }

    /// A sign before a reference applies to its value, which may be negative itself.
    static BigDecimal number(Values values, String template) {
        boolean negates = template.startsWith("-${");
        String text = values.text(negates ? template.substring(1) : template);
        if (!NUMBER.matcher(text).matches())
            throw StepFailure.denied(template + " is no number, such as 10 or -0.50");
        return negates ? new BigDecimal(text).negate() : new BigDecimal(text);
    }
}
