package io.capstan.cli.doctor;

import io.capstan.json.JsonObject;
import java.util.Locale;

/// The result of one check: a verdict, what was observed, and advice if something is wrong
/// (otherwise empty).
public record CheckResult(Verdict verdict, String subject, String observation, String advice) {
    /// The outcome of a check.
    public enum Verdict {
        /// Everything is fine.
        PASS,
        /// A node can run, but with reduced performance or reliability.
        WARN,
        /// A node cannot run, or its guarantees would not hold.
        FAIL
    }

    static CheckResult pass(String subject, String what) {
        return new CheckResult(Verdict.PASS, subject, what, "");
    }

    public static CheckResult warn(String subject, String what, String advice) {
        return new CheckResult(Verdict.WARN, subject, what, advice);
    }

    static CheckResult fail(String subject, String what, String advice) {
        return new CheckResult(Verdict.FAIL, subject, what, advice);
    }

    /// For people.
    public String line() {
        String said = advice.isEmpty() ? observation : observation + "; " + advice;
        return String.format(Locale.ROOT, "%s  %-8s %s", verdict, subject, said);
    }

    /// For programs.
    public String json() {
        return new JsonObject()
                .put("verdict", verdict.name())
                .put("subject", subject)
                .put("what", observation)
                .put("do", advice)
                .toString();
    }
}
