package io.capstan.client.net.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ClientId;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Ids are unique, and fit only their own session.
class SessionTransactionIdsTest {
    @Test
    void idsStayUniqueAndOwnedWhenTheClockGoesBack() {
        var ids = new SessionTransactionIds(new ClientId(1));
        assertThat(IntStream.range(0, 3_000).mapToObj(count -> ids.next(1_000 - count % 2)))
                .doesNotHaveDuplicates()
                .allMatch(id -> SessionTransactionIds.belongsTo(new ClientId(1), id))
                .noneMatch(id -> SessionTransactionIds.belongsTo(new ClientId(2), id));
        assertThat(ids.next(2_000).startMillis()).isEqualTo(2_000);
    }
}
