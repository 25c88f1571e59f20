package io.capstan.mutation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class MutantProbeTest {
    @Test
    @Tag("slow")
    void unmodifiedSourcesPass() {
        assertThat(MutantProbe.run("raft", "all", "", "", "", false, 1, 2, 100, true)).isEmpty();
    }

    @Test
    void anExceptionCountsAsADefect() {
        assertThat(MutantProbe.run("telepathy", "all", "", "", "", false, 7, 9, 100, false))
                .startsWith("7", "defect")
                .last()
                .asString()
                .contains("IllegalArgumentException: no protocol telepathy");
    }
}
