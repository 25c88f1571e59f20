package io.capstan.verify.report;

import io.capstan.json.JsonOutput;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.RunRecord;
import io.capstan.verify.record.FaultInterval;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/// Selects the operations that the page's time line shows, as data for its script.
///
/// It contains at most [#MAX_OPERATIONS] operations and [#MAX_TEXT] characters of keys and values,
/// however long the run was. The operations around the counter-example come first, then those that
/// did not succeed; the rest is thinned evenly.
final class OperationSample {
    static final int MAX_OPERATIONS = 12_000;

    /// Maximum number of unsuccessful operations among them.
    private static final int MAX_ODD = 4_000;

    private static final int MAX_FEATURED = 2_000;
    private static final int MAX_TEXT = 300_000;
    private static final int LONGEST = 48;
    private static final int MAX_REASONS = 200;
    private static final int LONGEST_REASON = 160;
    private static final String LEFT_OUT = "(left out)";

    private final RunRecord runRecord;
    private final Optional<FocusRange> focus;
    private final Map<String, Integer> keys = new LinkedHashMap<>();
    private final Map<String, Integer> strings = new LinkedHashMap<>();
    private final Map<String, Integer> reasons = new LinkedHashMap<>();
    private int text;

    /// The key and the time range to show first, in nanoseconds.
    record FocusRange(String key, long from, long until) {}

    OperationSample(RunRecord runRecord, Optional<FocusRange> focus) {
        this.runRecord = runRecord;
        this.focus = focus;
    }

    /// The selected rows, ascending.
    static List<Integer> chosen(List<RunHistory.Entry> entries, Optional<FocusRange> focus) {
        TreeSet<Integer> featured = new TreeSet<>();
        List<Integer> odd = new ArrayList<>();
        List<Integer> plain = new ArrayList<>();
        for (int row = entries.size() - 1; row >= 0; row--) {
            ClientOperation operation = entries.get(row).operation();
            boolean seen =
                    focus.isPresent()
                            && operation.key().equals(focus.get().key)
                            && operation.invokedNanos() <= focus.get().until
                            && RunTimeline.endOf(operation) >= focus.get().from;
            boolean well =
                    OutcomeStyle.of(operation.result()).compareTo(OutcomeStyle.MISMATCH) <= 0;
            if (seen && featured.size() < MAX_FEATURED) featured.add(row);
            else (well ? plain : odd).addFirst(row);
        }
        thin(odd, MAX_ODD, featured);
        thin(plain, MAX_OPERATIONS - featured.size(), featured);
        return List.copyOf(featured);
    }

    private static void thin(List<Integer> rows, int most, Set<Integer> into) {
        int taken = Math.min(rows.size(), most);
        for (int i = 0; i < taken; i++) into.add(rows.get((int) ((long) i * rows.size() / taken)));
    }

    /// The data as one JSON object, and how many operations are in it.
    record SampleData(String json, int operations) {}

    SampleData data(int nodes, int clients) {
        List<RunHistory.Entry> entries = runRecord.history().entries();
        List<Integer> rows = chosen(entries, focus);
        List<Number> ops = new ArrayList<>();
        long before = 0;
        for (int row : rows) before = add(ops, entries.get(row), before);
        Map<String, Object> data = new LinkedHashMap<>();
        data.put("end", RunTimeline.axis(runRecord).nanos() / 1_000);
        data.put("nodes", nodes);
        data.put("clients", clients);
        data.put("bad", focus.map(this::bad));
        data.put(
                "bands",
                runRecord.faults().stream()
                        .limit(FaultIntervalsPlot.MAX_DRAWN)
                        .map(OperationSample::band)
                        .toList());
        data.put("keys", List.copyOf(keys.keySet()));
        data.put("strings", List.copyOf(strings.keySet()));
        data.put("reasons", List.copyOf(reasons.keySet()));
        data.put("ops", ops);
        return new SampleData(JsonOutput.SCRIPT.print(data), rows.size());
    }

    private List<Number> bad(FocusRange on) {
        long from = Math.max(0, on.from / 1_000);
        return List.of(number(keys, on.key), from, (on.until - on.from) / 1_000);
    }

    /// Appends the eleven numbers of an operation; the script relies on their order.
    private long add(List<Number> ops, RunHistory.Entry entry, long before) {
        ClientOperation o = entry.operation();
        long start = o.invokedNanos() / 1_000;
        Optional<String> value = o.isRead() ? o.readValue() : o.value();
        Collections.addAll(
                ops,
                start - before,
                RunTimeline.endOf(o) / 1_000 - start,
                o.client(),
                o.process(),
                number(o.kind()),
                number(keys, o.key()),
                o.expected().map(e -> number(strings, e)).orElse(-1),
                value.map(v -> number(strings, v)).orElse(-1),
                number(OutcomeStyle.of(o.result())),
                entry.attempts(),
                entry.reason().isEmpty() ? -1 : reason(entry.reason()));
        return start;
    }

    /// The index of the kind in the script's list.
    private static int number(ClientOperation.Kind kind) {
        return switch (kind) {
            case GET -> 0;
            case PUT -> 1;
            case DELETE -> 2;
            case CAS -> 3;
        };
    }

    private static int number(OutcomeStyle look) {
        return switch (look) {
            case OK -> 0;
            case MISMATCH -> 1;
            case REFUSED -> 2;
            case UNKNOWN -> 3;
        };
    }

    private int number(Map<String, Integer> dictionary, String whole) {
        String shortened = HtmlBuilder.shortened(whole, LONGEST);
        Integer known = dictionary.get(shortened);
        if (known != null) return known;
        text += JsonOutput.SCRIPT.print(shortened).length() + 1;
        return put(dictionary, text > MAX_TEXT ? LEFT_OUT : shortened);
    }

    private int reason(String whole) {
        String shortened = HtmlBuilder.shortened(whole, LONGEST_REASON);
        boolean room = reasons.size() < MAX_REASONS || reasons.containsKey(shortened);
        return put(reasons, room ? shortened : LEFT_OUT);
    }

    private static int put(Map<String, Integer> dictionary, String word) {
        Integer known = dictionary.putIfAbsent(word, dictionary.size());
        return known == null ? dictionary.size() - 1 : known;
    }

    private static List<Object> band(FaultInterval band) {
        return List.of(
                band.fromNanos() / 1_000,
                band.untilNanos() / 1_000,
                FaultIntervalsPlot.lane(band),
                HtmlBuilder.shortened(band.description(), LONGEST_REASON),
                band.nodes());
    }
}
