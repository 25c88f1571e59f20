package io.capstan.redis.script;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.core.Bytes;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.Table;
import io.capstan.redis.resp.Numbers;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.List;

/// Converts the reply of a command to the value that a script sees, and charges the script for it.
///
/// In RESP 2 a null is `false`, and maps and sets are lists. In RESP 3 a null is nil, and the types
/// that Lua lacks are tables with one field, such as `{double = 1.5}`.
final class ToLua {
    private static final int VALUE_STEPS = 2;
    private static final int FRACTION_STEPS = 50;

    private final boolean isResp3;
    private final Budget budget;

    ToLua(boolean isResp3, Budget budget) {
        this.isResp3 = isResp3;
        this.budget = budget;
    }

    /// The recursion is shallow, since no command that scripts may call nests its reply deeply.
    Object convert(Reply reply) {
        budget.steps(VALUE_STEPS);
        return switch (reply) {
            case Reply.Bulk(Bytes value) -> string(value, budget);
            case Reply.Int(long value) -> (double) value;
            case Reply.Status(String text) -> tagged("ok", text(text), budget);
            case Reply.Failure(String text) -> tagged("err", text(text), budget);
            case Reply.Null _ -> isResp3 ? NIL : false;
            case Reply.Array(List<Reply> items) -> list(items);
            case Reply.Push(List<Reply> items) -> list(items);
            case Reply.MapOf(List<Reply> items) -> isResp3 ? map(items) : list(items);
            case Reply.SetOf(List<Reply> items) -> isResp3 ? set(items) : list(items);
            case Reply.Decimal(double value) ->
                    isResp3 ? tagged("double", value, budget) : decimal(value, budget);
            case Reply.Bool(boolean value) ->
                    isResp3 ? (Object) value : convert(Reply.oneIf(value));
            case Reply.BigNumber(String digits) ->
                    isResp3 ? tagged("big_number", text(digits), budget) : text(digits);
            case Reply.Verbatim(String format, Bytes value) ->
                    isResp3 ? verbatim(format, value) : string(value, budget);
        };
    }

    static Table tagged(String field, Object value, Budget budget) {
        Table table = new Table(budget);
        table.set(field, value, budget);
        return table;
    }

    static String string(Bytes bytes, Budget budget) {
        budget.allocateString(bytes.length());
        return Texts.of(bytes);
    }

    static String decimal(double number, Budget budget) {
        budget.steps(number == (double) (long) number ? VALUE_STEPS : FRACTION_STEPS);
        budget.allocateString(24);
        return Numbers.print(number);
    }

    private String text(String text) {
        budget.allocateString(text.length());
        return text;
    }

    private Table list(List<Reply> items) {
        Table table = new Table(budget);
        int index = 1;
        for (Reply item : items) table.setListItem(index++, convert(item), budget);
        return table;
    }

    private Table map(List<Reply> items) {
        Table table = new Table(budget);
        for (int i = 0; i < items.size(); i += 2)
            table.set(convert(items.get(i)), convert(items.get(i + 1)), budget);
        return tagged("map", table, budget);
    }

    private Table set(List<Reply> items) {
        Table table = new Table(budget);
        for (Reply item : items) table.set(convert(item), true, budget);
        return tagged("set", table, budget);
    }

    private Table verbatim(String format, Bytes value) {
        Table table = tagged("format", format, budget);
        table.set("string", string(value, budget), budget);
        return tagged("verbatim_string", table, budget);
    }
}
