package io.capstan.kernel.trace;

/// An event for people to read: a short kind in the field's terms (`elected`, `stepped-down`,
/// `snapshot-sent`) and its details as `name=value` pairs. Both are stable enough to be part of
/// scenario transcripts.
public record TraceEvent(String kind, String detail) {
    @Override
    public String toString() {
        return detail.isEmpty() ? kind : kind + " " + detail;
    }
}
