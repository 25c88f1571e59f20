package io.capstan.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/// Programs of other projects that tests need.
public final class OtherPrograms {
    private OtherPrograms() {}

    /// Skips the test if the program is missing. In CI, where nobody would notice, the test fails.
    public static void require(String program, boolean installed) {
        assumeTrue(installed || System.getenv("CI") != null, program + " is not installed");
        assertThat(installed).as("%s is installed; CI skips no test for that", program).isTrue();
    }
}
