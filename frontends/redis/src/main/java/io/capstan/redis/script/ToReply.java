package io.capstan.redis.script;

import static io.capstan.lua.value.Nil.NIL;

import io.capstan.core.Bytes;
import io.capstan.lua.value.Budget;
import io.capstan.lua.value.Table;
import io.capstan.lua.value.Values;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import java.util.ArrayList;
import java.util.List;

/// Converts what a script returns to a reply. It ignores metatables, truncates numbers, and ends a
/// list at its first nil.
///
/// The script pays for every value, each time that it occurs: a few tables that share one another
/// can stand for a huge reply.
final class ToReply {
    /// A table that is nested more deeply becomes an error inside the reply.
    static final int MAX_DEPTH = 30;

    private static final int VALUE_STEPS = 4;
    private static final int VALUE_BYTES = 32;
    private static final int TABLE_STEPS = 8;

    private final boolean isResp3;
    private final Budget budget;

    ToReply(boolean isResp3, Budget budget) {
        this.isResp3 = isResp3;
        this.budget = budget;
    }

    static Bytes bytes(String text, Budget budget) {
        budget.allocateString(text.length());
        return Texts.bytes(text);
    }

    Reply convert(Object value) {
        return convert(value, 0);
    }

    private Reply convert(Object value, int depth) {
        budget.steps(VALUE_STEPS);
        budget.allocate(VALUE_BYTES);
        return switch (value) {
            case String text -> Reply.of(bytes(text, budget));
            case Double number -> Reply.of(Values.toLong(number));
            case Boolean truth when isResp3 -> new Reply.Bool(truth);
            case Boolean truth -> truth ? Reply.of(1) : Reply.NULL;
            case Table table when depth < MAX_DEPTH -> table(table, depth + 1);
            case Table _ -> new Reply.Failure("ERR reached lua stack limit");
            default -> Reply.NULL;
        };
    }

    private Reply table(Table table, int depth) {
        budget.steps(TABLE_STEPS);
        if (table.get("err", budget) instanceof String text) return new Reply.Failure(text);
        if (table.get("ok", budget) instanceof String text) return new Reply.Status(text);
        if (table.get("double", budget) instanceof Double number) return new Reply.Decimal(number);
        if (table.get("big_number", budget) instanceof String digits)
            return new Reply.BigNumber(oneLine(digits));
        if (table.get("verbatim_string", budget) instanceof Table verbatim
                && verbatim.get("format", budget) instanceof String format
                && verbatim.get("string", budget) instanceof String text)
            return new Reply.Verbatim(threeLetters(format), bytes(text, budget));
        if (table.get("map", budget) instanceof Table map)
            return new Reply.MapOf(entries(map, true, depth));
        if (table.get("set", budget) instanceof Table set)
            return new Reply.SetOf(entries(set, false, depth));
        return list(table, depth);
    }

    private Reply list(Table table, int depth) {
        List<Reply> items = new ArrayList<>();
        for (long i = 1; table.at(i, budget) != NIL; i++)
            items.add(convert(table.at(i, budget), depth));
        return new Reply.Array(items);
    }

    private List<Reply> entries(Table table, boolean withValues, int depth) {
        List<Reply> items = new ArrayList<>();
        for (var entry = table.next(NIL, budget);
                entry != null;
                entry = table.next(entry.key(), budget)) {
            items.add(convert(entry.key(), depth));
            if (withValues) items.add(convert(entry.value(), depth));
        }
        return items;
    }

    private String oneLine(String text) {
        budget.allocateString(text.length());
        return text.replace('\r', ' ').replace('\n', ' ');
    }

    private static String threeLetters(String format) {
        return format.length() >= 3
                ? format.substring(0, 3)
                : format + " ".repeat(3 - format.length());
    }
}
