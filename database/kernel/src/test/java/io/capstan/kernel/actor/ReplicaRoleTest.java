package io.capstan.kernel.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ReplicaRoleTest {
    @Test
    void theLettersOfEarlierReleasesKeepTheirMeaning() {
        assertThat(Stream.of("L", "F", "P", "C", "N", "Q", "S").map(ReplicaRole::ofLetter))
                .containsExactly(
                        ReplicaRole.LEADER,
                        ReplicaRole.FOLLOWER,
                        ReplicaRole.PRE_CANDIDATE,
                        ReplicaRole.CANDIDATE,
                        ReplicaRole.LEARNER,
                        ReplicaRole.QUORUM_MEMBER,
                        ReplicaRole.SPARE);
    }

    @Test
    void aRoleOfALaterReleaseIsReadAsOther() {
        assertThat(ReplicaRole.ofLetter("W")).isEqualTo(ReplicaRole.OTHER);
    }
}
