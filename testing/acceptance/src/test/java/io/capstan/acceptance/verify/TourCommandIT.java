package io.capstan.acceptance.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.Capstan;
import io.capstan.cli.common.ExitCode;
import io.capstan.cli.common.Terminal;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the complete tour on three node processes.
@Tag("slow")
class TourCommandIT {
    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();

    @Test
    void theIsolatedNodeServesOnlyTheEventualTable() {
        Terminal terminal =
                new Terminal(new PrintWriter(out, true), new PrintWriter(err, true), false);
        int code = Capstan.run(terminal, "tour");
        assertThat(code).as("%s%n%s", out, err).isEqualTo(ExitCode.OK);
        assertThat(out.toString())
                .containsPattern("ledger +put 7 and 3 +done .* ms +(no answer|refused)")
                .containsPattern("get, eventual +7 .* ms +10, out of date")
                .containsPattern("carts +put 7 and 3 +done .* ms +done")
                .containsPattern("PC/EC +the default +redeems it +refused +refused")
                .containsPattern("PC/EL +eventual reads +redeems it +refused +nobody")
                .containsPattern("PA/EC +on_partition +redeems it +redeems it +bob")
                .containsPattern("PA/EL +multi_primary +redeems it +redeems it +bob")
                .containsPattern("PA/EC +ann +bob's transaction is held")
                .containsPattern("ledger +PC/EC +valid: ")
                .containsPattern("carts +PA/EL +valid: ")
                .contains("At the consistency level of ledger it would be violated.");
    }
}
