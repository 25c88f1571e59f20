package io.capstan.kafka.wire;

import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;

/// The calls that the gateway serves and advertises, with their keys and versions.
public enum Api {
    PRODUCE(0, 3, 12, 9, ProduceRequestData::new),
    FETCH(1, 4, 12, 12, FetchRequestData::new),
    LIST_OFFSETS(2, 1, 7, 6, ListOffsetsRequestData::new),
    METADATA(3, 0, 12, 9, MetadataRequestData::new),
    OFFSET_COMMIT(8, 2, 8, 8, OffsetCommitRequestData::new),
    OFFSET_FETCH(9, 1, 7, 6, OffsetFetchRequestData::new),
    FIND_COORDINATOR(10, 0, 3, 3, FindCoordinatorRequestData::new),
    JOIN_GROUP(11, 0, 9, 6, JoinGroupRequestData::new),
    HEARTBEAT(12, 0, 4, 4, HeartbeatRequestData::new),
    LEAVE_GROUP(13, 0, 5, 4, LeaveGroupRequestData::new),
    SYNC_GROUP(14, 0, 5, 4, SyncGroupRequestData::new),
    DESCRIBE_GROUPS(15, 0, 5, 5, DescribeGroupsRequestData::new),
    LIST_GROUPS(16, 0, 4, 3, ListGroupsRequestData::new),
    SASL_HANDSHAKE(17, 0, 1, 2, SaslHandshakeRequestData::new),
    API_VERSIONS(18, 0, 4, 3, ApiVersionsRequestData::new),
    CREATE_TOPICS(19, 2, 7, 5, CreateTopicsRequestData::new),
    DELETE_TOPICS(20, 1, 5, 4, DeleteTopicsRequestData::new),
    DELETE_RECORDS(21, 0, 2, 2, DeleteRecordsRequestData::new),
    INIT_PRODUCER_ID(22, 0, 4, 2, InitProducerIdRequestData::new),
    ADD_PARTITIONS_TO_TXN(24, 0, 3, 3, AddPartitionsToTxnRequestData::new),
    ADD_OFFSETS_TO_TXN(25, 0, 3, 3, AddOffsetsToTxnRequestData::new),
    END_TXN(26, 0, 5, 3, EndTxnRequestData::new),
    TXN_OFFSET_COMMIT(28, 0, 5, 3, TxnOffsetCommitRequestData::new),
    DESCRIBE_CONFIGS(32, 1, 4, 4, DescribeConfigsRequestData::new),
    ALTER_CONFIGS(33, 0, 2, 2, AlterConfigsRequestData::new),
    SASL_AUTHENTICATE(36, 0, 2, 2, SaslAuthenticateRequestData::new),
    CREATE_PARTITIONS(37, 0, 3, 2, CreatePartitionsRequestData::new),
    DELETE_GROUPS(42, 0, 2, 2, DeleteGroupsRequestData::new),
    INCREMENTAL_ALTER_CONFIGS(44, 0, 1, 1, IncrementalAlterConfigsRequestData::new),
    OFFSET_DELETE(47, 0, 0, 1, OffsetDeleteRequestData::new),
    DESCRIBE_CLUSTER(60, 0, 0, 0, DescribeClusterRequestData::new);

    final short key;
    final short oldest;
    final short newest;

    /// The first version with compact lengths and tagged fields.
    final short firstFlexible;

    @SuppressWarnings("ImmutableEnumChecker") // A constructor has no state.
    final Supplier<ApiMessage> request;

    Api(int key, int oldest, int newest, int firstFlexible, Supplier<ApiMessage> request) {
        this.key = (short) key;
        this.oldest = (short) oldest;
        this.newest = (short) newest;
        this.firstFlexible = (short) firstFlexible;
        this.request = request;
    }

    static Optional<Api> withKey(short key) {
        for (Api each : values()) if (each.key == key) return Optional.of(each);
        return Optional.empty();
    }

    /// Its name in metrics.
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// The answer to `ApiVersions`.
    public static ApiVersionsResponseData advertised() {
        var answer = new ApiVersionsResponseData().setFinalizedFeaturesEpoch(1);
        // Older versions of librdkafka compress only for a broker that has version 0 of Produce.
        for (Api each : values())
            answer.apiKeys()
                    .add(
                            new ApiVersionsResponseData.ApiVersion()
                                    .setApiKey(each.key)
                                    .setMinVersion(each == PRODUCE ? 0 : each.oldest)
                                    .setMaxVersion(each.newest));
        return answer;
    }

    /// With this feature, newer producers get a new epoch for each transaction. Version 3 is the
    /// first to carry it.
    public static ApiVersionsResponseData withFeatures(ApiVersionsResponseData answer) {
        String name = "transaction.version";
        short level = 2;
        answer.supportedFeatures()
                .add(
                        new ApiVersionsResponseData.SupportedFeatureKey()
                                .setName(name)
                                .setMinVersion(level)
                                .setMaxVersion(level));
        answer.finalizedFeatures()
                .add(
                        new ApiVersionsResponseData.FinalizedFeatureKey()
                                .setName(name)
                                .setMinVersionLevel(level)
                                .setMaxVersionLevel(level));
        return answer;
    }
}
