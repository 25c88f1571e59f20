package io.capstan.cli.txn;

import io.capstan.cli.common.JsonText;
import io.capstan.core.Bytes;
import io.capstan.core.transaction.TransactionId;
import io.capstan.transfer.row.RowJson;
import java.util.function.Consumer;

/// Formats the results of steps, one line each, as text or as JSON.
record StepPrinter(boolean json, Consumer<String> lines) {
    void row(Step step, Bytes key, Bytes value) {
        lines.accept(
                json
                        ? object(step, RowJson.write(key, value), "")
                        : QuotedWords.format(key) + "\t" + QuotedWords.format(value));
    }

    void missing(Step step, Bytes key) {
        lines.accept(
                json
                        ? object(step, RowJson.writeKey(key), ",\"value\":null")
                        : QuotedWords.format(key) + "\t(no row)");
    }

    void skipped(Step step, Bytes key) {
        lines.accept(
                json
                        ? object(step, RowJson.writeKey(key), ",\"skipped\":true")
                        : QuotedWords.format(key) + "\t(locked, skipped)");
    }

    void outcome(String outcome, TransactionId id) {
        lines.accept(
                json
                        ? "{\"outcome\":\"" + outcome + "\",\"transaction\":\"" + id + "\"}"
                        : outcome + " " + id);
    }

    private static String object(Step step, String row, String more) {
        return "{\"line\":"
                + step.line()
                + ",\"table\":"
                + JsonText.quoted(step.table())
                + ","
                + row.substring(1, row.length() - 1)
                + more
                + "}";
    }
}
