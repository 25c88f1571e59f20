package io.capstan.kafka.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.junit.jupiter.api.Test;

/// kafka-python asks in these versions, and fails if an answer omits the operations.
final class AuthorizedOperationsTest {
    private final Round round = new Round(new SimulatedServer(1), 0);

    private static void assertHas(int operations, AclOperation wanted) {
        assertThat(operations).isPositive();
        assertThat(operations & 1 << wanted.code()).isNotZero();
    }

    @Test
    void metadataListsThoseOfTheClusterAndOfEachTopic() {
        round.createTopic("a", 1, List.of());
        var request =
                new MetadataRequestData()
                        .setTopics(null)
                        .setIncludeClusterAuthorizedOperations(true)
                        .setIncludeTopicAuthorizedOperations(true);
        var answer = (MetadataResponseData) round.call(request, 8).orElseThrow();
        assertHas(answer.clusterAuthorizedOperations(), AclOperation.DESCRIBE);
        assertHas(answer.topics().find("a").topicAuthorizedOperations(), AclOperation.WRITE);
    }

    @Test
    void aGroupsDescriptionListsItsOwn() {
        var request =
                new DescribeGroupsRequestData()
                        .setGroups(List.of("g"))
                        .setIncludeAuthorizedOperations(true);
        var answer = (DescribeGroupsResponseData) round.call(request, 3).orElseThrow();
        assertHas(answer.groups().getFirst().authorizedOperations(), AclOperation.READ);
    }
}
