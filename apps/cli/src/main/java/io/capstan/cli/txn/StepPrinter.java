package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.TransactionId;
import io.capstan.json.JsonObject;
import io.capstan.transfer.row.RowJson;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/// Formats the results of steps, one line each, as text or as JSON.
record StepPrinter(boolean json, Consumer<String> lines) {
    void row(Step step, Bytes key, Bytes value) {
        lines.accept(
                json
                        ? object(step, out -> RowJson.writeFields(out, key, value)).toString()
                        : QuotedWords.format(key) + "\t" + QuotedWords.format(value));
    }

    void missing(Step step, Bytes key) {
        lines.accept(
                json
                        ? object(step, out -> RowJson.writeFields(out, key))
                                .put("value", null)
                                .toString()
                        : QuotedWords.format(key) + "\t(no row)");
    }

    void skipped(Step step, Bytes key) {
        lines.accept(
                json
                        ? object(step, out -> RowJson.writeFields(out, key))
                                .put("skipped", true)
                                .toString()
                        : QuotedWords.format(key) + "\t(locked, skipped)");
    }

    void outcome(String outcome, TransactionId id) {
        lines.accept(
                json
                        ? new JsonObject().put("outcome", outcome).put("transaction", id).toString()
                        : outcome + " " + id);
    }

    private static JsonObject object(Step step, Consumer<JsonGenerator> row) {
        return new JsonObject().put("line", step.line()).put("table", step.table()).putFields(row);
    }
}
