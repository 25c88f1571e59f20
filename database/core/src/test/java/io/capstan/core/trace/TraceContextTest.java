package io.capstan.core.trace;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the ids of traces and the derived ids of child spans.
class TraceContextTest {
    private static final TraceContext TRACE = new TraceContext(0x0123L, -2, 0xabcL);

    @Test
    void parsingAPrintedIdGivesTheSameTrace() {
        assertThat(TRACE.id()).isEqualTo("0000000000000123fffffffffffffffe");
        assertThat(TraceContext.parse(TRACE.id(), TRACE.spanId())).contains(TRACE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0123",
                "0000000000000123FFFFFFFFFFFFFFFE",
                "0000000000000123fffffffffffffffg",
                "0000000000000123fffffffffffffffe0",
                "00000000000000000000000000000000"
            })
    void anInvalidIdIsNotParsed(String text) {
        assertThat(TraceContext.parse(text, "0000000000000001")).isEmpty();
    }

    @Test
    void aChildSpanIsDerivedFromItsParentAndPlace() {
        TraceContext here = TRACE.childSpan(1);

        assertThat(here.id()).isEqualTo(TRACE.id());
        assertThat(here).isEqualTo(TRACE.childSpan(1)).isNotEqualTo(TRACE.childSpan(2));
        assertThat(here.span()).isNotEqualTo(TRACE.span()).isNotZero();
        assertThat(here.childSpan(1)).isNotEqualTo(here);
    }
}
