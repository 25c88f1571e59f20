package io.capstan.verify.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.recording.operation.ClientOperation;
import io.capstan.recording.operation.RunHistory;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The selection of operations that the page shows.
@Tag("slow")
class OperationSampleTest {
    @Test
    void aShortRunIsShownWhole() {
        List<RunHistory.Entry> entries = SampleRuns.valid(500, "").history().entries();
        assertThat(OperationSample.chosen(entries, Optional.empty())).hasSize(500).isSorted();
    }

    @Test
    void aLongRunKeepsFailuresAndThinsTheRest() {
        List<RunHistory.Entry> entries = SampleRuns.valid(60_000, "").history().entries();
        List<Integer> chosen = OperationSample.chosen(entries, Optional.empty());
        assertThat(chosen)
                .hasSize(OperationSample.MAX_OPERATIONS)
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(unknown(chosen.stream().map(entries::get).toList())).isEqualTo(unknown(entries));
        assertThat(chosen.getLast()).isGreaterThan(59_900);
    }

    private static long unknown(List<RunHistory.Entry> entries) {
        return entries.stream()
                .filter(e -> e.operation().result() == ClientOperation.Result.UNKNOWN)
                .count();
    }

    @Test
    void theFocusIsAlwaysShown() {
        List<RunHistory.Entry> entries = SampleRuns.stale(60_000).history().entries();
        var focus = new OperationSample.FocusRange("k9", 0, Long.MAX_VALUE);
        List<Integer> chosen = OperationSample.chosen(entries, Optional.of(focus));
        long all = entries.stream().filter(e -> e.operation().key().equals("k9")).count();
        assertThat(chosen.stream().filter(r -> entries.get(r).operation().key().equals("k9")))
                .hasSize((int) all);
    }
}
