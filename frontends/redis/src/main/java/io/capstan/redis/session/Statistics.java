package io.capstan.redis.session;

import io.capstan.core.Bytes;
import io.capstan.redis.command.Command;
import io.capstan.redis.command.Lookups;
import io.capstan.redis.resp.Texts;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// What this node's clients have done since its start or `CONFIG RESETSTAT`, as lines of `INFO`.
final class Statistics {
    /// Scripts can invent codes. Further ones count only in the total.
    private static final int MAX_ERROR_CODES = 128;

    private static final class Usage {
        long calls;
        long nanos;
        long failures;
    }

    final Lookups lookups = new Lookups();

    private final Map<String, Usage> byCommand = new LinkedHashMap<>();
    private final Map<String, Long> byErrorCode = new TreeMap<>();
    private long commands;
    private long errors;

    void count(@Nullable Command command, Bytes reply, long elapsedNanos) {
        commands++;
        boolean hasFailed = !reply.isEmpty() && reply.at(0) == '-';
        if (hasFailed) countError(Texts.quoted(reply).substring(1).split("\\W", 2)[0]);
        if (command == null) return;
        Usage usage = byCommand.computeIfAbsent(command.name(), _ -> new Usage());
        usage.calls++;
        usage.nanos += elapsedNanos;
        if (hasFailed) usage.failures++;
    }

    private void countError(String code) {
        errors++;
        if (byErrorCode.size() < MAX_ERROR_CODES || byErrorCode.containsKey(code))
            byErrorCode.merge(code, 1L, Long::sum);
    }

    void reset() {
        commands = errors = 0;
        lookups.reset();
        byCommand.clear();
        byErrorCode.clear();
    }

    long commands() {
        return commands;
    }

    long errors() {
        return errors;
    }

    List<String> commandLines() {
        List<String> lines = new ArrayList<>();
        byCommand.forEach((name, usage) ->
                lines.add(
                        String.format(
                                Locale.ROOT,
                                "cmdstat_%s:calls=%d,usec=%d,usec_per_call=%.2f,rejected_calls=0,failed_calls=%d",
                                name,
                                usage.calls,
                                usage.nanos / 1000,
                                usage.nanos / 1000.0 / usage.calls,
                                usage.failures)));
        return lines;
    }

    List<String> errorLines() {
        return byErrorCode.entrySet().stream()
                .map(each -> "errorstat_" + each.getKey() + ":count=" + each.getValue())
                .toList();
    }
}
