package io.capstan.cli.kv;

import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.TableOptions;
import io.capstan.cli.common.Terminal;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Siblings;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.json.JsonObject;
import io.capstan.transfer.row.RowJson;
import java.util.List;
import tools.jackson.core.JsonGenerator;

/// Prints the result of `kv get`: values on standard output, one per line, and everything else on
/// standard error; or all of it in one JSON object.
final class GetPrinter {
    private final Terminal terminal;
    private final TableOptions common;
    private final ResponseOptions answers;
    private final String key;

    GetPrinter(Terminal terminal, TableOptions common, ResponseOptions answers, String key) {
        this.terminal = terminal;
        this.common = common;
        this.answers = answers;
        this.key = key;
    }

    /// Returns the command's exit code.
    int print(Response<Siblings> answer) {
        Receipt receipt = answer.receipt();
        Siblings found = answer.value();
        boolean none = found.rows().isEmpty();
        if (none) tell("there is no key '" + key + "'");
        if (!common.json()) {
            found.values().forEach(value -> terminal.out().println(value.utf8()));
            if (!found.values().stream().allMatch(RowJson::isText))
                tell("the value is not valid UTF-8; use --json to print its bytes");
            context(found);
            for (Row row : found.rows())
                row.expiresAt().ifPresent(time -> terminal.err().println("expires " + time));
            answers.printReceipt(terminal, receipt);
        } else if (!none || answers.receipt()) {
            terminal.out().println(answers.json(terminal, object(found), receipt));
        } else {
            answers.printReceipt(terminal, receipt);
        }
        return none ? ExitCode.FAILED : ExitCode.OK;
    }

    private void context(Siblings found) {
        if (found.context().isEmpty()) return;
        int values = found.rows().size();
        if (values > 1)
            tell(
                    "'"
                            + key
                            + "' has "
                            + values
                            + " concurrent values; merge them and write the result with this"
                            + " context");
        terminal.err().println("context " + ContextOption.text(found.context()));
    }

    private void writeRow(JsonGenerator out, Siblings found) {
        Bytes name = Bytes.utf8(key);
        List<Bytes> values = found.values();
        if (values.isEmpty()) RowJson.writeFields(out, name);
        else if (found.context().isEmpty()) RowJson.writeFields(out, name, values.getFirst());
        else RowJson.writeFields(out, name, values, ContextOption.text(found.context()));
    }

    /// `expires` is a time, or for concurrent values a list with a time or null for each.
    private JsonObject object(Siblings found) {
        JsonObject object = new JsonObject().putFields(out -> writeRow(out, found));
        if (found.rows().stream().noneMatch(Row::expires)) return object;
        List<?> times = found.rows().stream().map(Row::expiresAt).toList();
        return object.put("expires", found.context().isEmpty() ? times.getFirst() : times);
    }

    private void tell(String what) {
        terminal.err().println("capstan kv get: " + what);
    }
}
