package io.capstan.core.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LevelResolverTest {
    @ParameterizedTest(name = "request {0}, session {1}, table {2}, cluster {3}: {5}")
    @CsvSource(
            nullValues = "-",
            textBlock =
                    """
                    # request    session      table        cluster      replication  counts
                    eventual,    causal,      bounded(5s), bounded(9s), raft,        eventual
                    -,           causal,      bounded(5s), bounded(9s), raft,        causal
                    -,           -,           bounded(5s), bounded(9s), raft,        bounded(5s)
                    -,           -,           -,           bounded(9s), raft,        bounded(9s)
                    -,           -,           -,           -,           raft,        linearizable
                    -,           -,           -,           causal,      quorum,      causal
                    -,           -,           -,           -,           quorum,      eventual
                    # What such a table cannot give does not become its own.
                    -,           -,           -,           linearizable, quorum,     eventual
                    """)
    void theMostSpecificLevelIsUsed(
            @Nullable String request,
            @Nullable String session,
            @Nullable String table,
            @Nullable String cluster,
            String replication,
            String counts) {
        Map<String, String> options = new TreeMap<>(Map.of("replication", replication));
        if (replication.equals("quorum")) options.put("conflict", "lww");
        if (table != null) options.put("consistency", table);
        TablePolicy asked = ((PolicyCheck.Accepted) PolicyOptions.parse(options)).policy();
        TablePolicy made =
                table != null ? asked : LevelResolver.withClusterDefault(asked, level(cluster));
        assertThat(LevelResolver.resolve(level(request), level(session), made)).hasToString(counts);
    }

    @Test
    void theClusterDefaultNeverGoesBelowATablesFloor() {
        TablePolicy floored =
                ((PolicyCheck.Accepted) PolicyOptions.parse(Map.of("consistency_floor", "causal")))
                        .policy();
        assertThat(LevelResolver.withClusterDefault(floored, Optional.of(Consistency.EVENTUAL)))
                .isEqualTo(floored);
    }

    private static Optional<Consistency> level(@Nullable String text) {
        if (text == null) return Optional.empty();
        return Optional.of(((ParseResult.Value<Consistency>) LevelChoice.parseLevel(text)).value());
    }
}
