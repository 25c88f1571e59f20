package io.capstan.kafka.session;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.capstan.core.access.Privilege;
import io.capstan.kafka.store.TopicDefinition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.jspecify.annotations.Nullable;

/// Tells a client that asks what its grants allow, in the words of Kafka's ACLs. kafka-python
/// always asks, and fails on an answer without them.
record AuthorizedOperations(Client client) {
    /// One grant allows all that can be done with a group.
    static final int ON_GROUP = bits(READ, DESCRIBE, DELETE);

    private static final int ON_CLUSTER = bits(DESCRIBE, DESCRIBE_CONFIGS, IDEMPOTENT_WRITE);

    MetadataResponseData add(MetadataRequestData request, MetadataResponseData answer) {
        if (request.includeClusterAuthorizedOperations())
            answer.setClusterAuthorizedOperations(ON_CLUSTER);
        if (request.includeTopicAuthorizedOperations())
            answer.topics()
                    .forEach(each -> each.setTopicAuthorizedOperations(onTopic(each.name())));
        return answer;
    }

    DescribeClusterResponseData add(
            DescribeClusterRequestData request, DescribeClusterResponseData answer) {
        return request.includeClusterAuthorizedOperations()
                ? answer.setClusterAuthorizedOperations(ON_CLUSTER)
                : answer;
    }

    private int onTopic(@Nullable String name) {
        if (name == null || !TopicDefinition.isValidName(name) || !client.sees(name)) return 0;
        return bits(DESCRIBE, DESCRIBE_CONFIGS)
                | ifGranted(Privilege.READ, name, READ)
                | ifGranted(Privilege.WRITE, name, WRITE)
                | ifGranted(Privilege.CREATE, name, CREATE)
                | ifGranted(Privilege.ADMINISTER, name, ALTER, ALTER_CONFIGS, DELETE);
    }

    private int ifGranted(Privilege privilege, String topic, AclOperation... operations) {
        return client.hasOnTopic(privilege, topic) ? bits(operations) : 0;
    }

    private static int bits(AclOperation... operations) {
        int bits = 0;
        for (AclOperation each : operations) bits |= 1 << each.code();
        return bits;
    }
}
