package io.capstan.checker.history;

/// Formats operations for explanations: what a process did, and at which events and lines.
public final class OperationFormatter {
    private final History history;

    public OperationFormatter(History history) {
        this.history = history;
    }

    /// One operation as a line: `process 3: write 7 (4..5; lines 5 and 6)`.
    public String line(HistoryOperation o) {
        return line(o, "");
    }

    private String line(HistoryOperation o, String detail) {
        String end =
                switch (o.outcome()) {
                    case OK -> o.invoked() + ".." + o.completed();
                    case FAIL -> o.invoked() + ".." + o.completed() + ", failed";
                    case INFO -> o.invoked() + ".., outcome unknown";
                };
        return "process "
                + o.process()
                + ": "
                + describe(o)
                + detail
                + "  ("
                + end
                + sourceLines(o)
                + ")";
    }

    /// The lines of the events, if the history has one event per line.
    private String sourceLines(HistoryOperation o) {
        int begin = history.line(o.invoked());
        if (begin == 0) return "";
        if (o.completed() == History.NEVER) return "; line " + begin;
        int end = history.line(o.completed());
        return begin == end ? "" : "; lines " + begin + " and " + end;
    }

    /// One operation as a line, with its key and version if it has them.
    public String lineWithKey(int row) {
        HistoryOperation o = history.operation(row);
        String version = history.hasVersion(row) ? ", version " + history.version(row) : "";
        return line(o, keySuffix(row) + version);
    }

    /// The operation of a row in the past tense: `wrote 7 to x`, `read 7 from x`.
    public String describePast(int row) {
        boolean reads = history.kind(row) == RegisterOperationKind.READ;
        return (reads ? "read " : pastVerb()) + history.firstValue(row) + keySuffix(row);
    }

    private String pastVerb() {
        return history.workload().isSetWorkload() ? "added " : "wrote ";
    }

    /// Like [HistoryOperation#description], but with the function name of the workload.
    public String describe(HistoryOperation o) {
        if (history.isAppend(o.index())) return "append " + o.first();
        boolean adds =
                history.workload().isSetWorkload() && o.kind() == RegisterOperationKind.WRITE;
        return adds ? "add " + o.first() : o.description();
    }

    /// Like [#describePast], with the process and the events: `process 3 wrote 7 to x (events
    /// 4..5)`.
    public String describeWithEvents(int row) {
        return process(row) + " " + describePast(row) + " (" + events(row) + ")";
    }

    /// The subject of a row: `key x`, or `the register` if there are no keys.
    public String subject(int row) {
        return history.isKeyed()
                ? "key " + history.key(history.keyOf(row))
                : "the " + history.workload().subject();
    }

    /// `process 3`.
    public String process(int row) {
        return "process " + history.processName(history.process(row));
    }

    /// `events 4..5`, or `from event 4 on` if the outcome is unknown.
    public String events(int row) {
        return history.outcome(row) == OperationOutcome.INFO
                ? "from event " + history.invoked(row) + " on"
                : "events " + history.invoked(row) + ".." + history.completed(row);
    }

    /// Why no write explains the value that a read found.
    public String explainUnwritten(int read) {
        return explainUnwritten(read, history.first(read));
    }

    /// Why no write explains a value that a read found, alone or among others.
    public String explainUnwritten(int read, int value) {
        int failed = -1;
        for (int row = 0; row < history.size(); row++) {
            boolean wrote =
                    history.kind(row) != RegisterOperationKind.READ
                            && history.keyOf(row) == history.keyOf(read)
                            && history.first(row) == value;
            if (wrote && history.outcome(row) != OperationOutcome.FAIL) {
                return process(row) + " began to write it only later (" + events(row) + ")";
            }
            if (wrote) failed = row;
        }
        return failed < 0
                ? "no process ever wrote it"
                : "the only write of it, by "
                        + process(failed)
                        + " ("
                        + events(failed)
                        + "), failed";
    }

    private String keySuffix(int row) {
        if (!history.isKeyed()) return "";
        boolean reads = history.kind(row) == RegisterOperationKind.READ;
        return (reads ? " from " : " to ") + history.key(history.keyOf(row));
    }
}
