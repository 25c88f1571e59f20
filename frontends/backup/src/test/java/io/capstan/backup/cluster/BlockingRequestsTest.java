package io.capstan.backup.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.CapstanException;
import io.capstan.core.request.ErrorCode;
import org.junit.jupiter.api.Test;

class BlockingRequestsTest {
    @Test
    void aReadThatExpiredWhileItWaitedForADeadNodeDoesNotEndABackup() {
        assertThat(
                        BlockingRequests.isTemporary(
                                CapstanException.refused(ErrorCode.EXPIRED, "too late")))
                .isTrue();
        assertThat(
                        BlockingRequests.isTemporary(
                                CapstanException.refused(ErrorCode.MALFORMED, "wrong")))
                .isFalse();
    }
}
