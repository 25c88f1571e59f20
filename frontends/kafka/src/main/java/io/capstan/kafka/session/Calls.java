package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.wire.Api;
import io.capstan.kafka.wire.Request;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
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

/// Gives each request to the code that serves it.
final class Calls {
    private Calls() {}

    static Promise<? extends ApiMessage> serve(Client client, Login login, Request request) {
        ApiMessage body = request.body();
        int version = request.version();
        return switch (request.api()) {
            case API_VERSIONS -> Promise.of(versions(request));
            case SASL_HANDSHAKE ->
                    Promise.of(login.handshake((SaslHandshakeRequestData) body, version));
            case SASL_AUTHENTICATE -> login.authenticate((SaslAuthenticateRequestData) body);
            case PRODUCE -> new ProduceCall(client, (ProduceRequestData) body, version).run();
            case FETCH -> new FetchCall(client, (FetchRequestData) body, version).run();
            case LIST_OFFSETS ->
                    new PartitionCalls(client, version).listOffsets((ListOffsetsRequestData) body);
            case DELETE_RECORDS ->
                    new PartitionCalls(client, version)
                            .deleteRecords((DeleteRecordsRequestData) body);
            case METADATA -> {
                var asked = (MetadataRequestData) body;
                yield new ClusterCalls(client)
                        .metadata(asked, version)
                        .map(answer -> new AuthorizedOperations(client).add(asked, answer));
            }
            case FIND_COORDINATOR ->
                    Promise.of(
                            new ClusterCalls(client)
                                    .findCoordinator((FindCoordinatorRequestData) body));
            case DESCRIBE_CLUSTER ->
                    Promise.of(
                            new AuthorizedOperations(client)
                                    .add(
                                            (DescribeClusterRequestData) body,
                                            new ClusterCalls(client).describe()));
            case CREATE_TOPICS -> new TopicCalls(client).create((CreateTopicsRequestData) body);
            case DELETE_TOPICS -> new TopicCalls(client).delete((DeleteTopicsRequestData) body);
            case CREATE_PARTITIONS ->
                    new TopicCalls(client).addPartitions((CreatePartitionsRequestData) body);
            case DESCRIBE_CONFIGS ->
                    new ConfigCalls(client).describe((DescribeConfigsRequestData) body);
            case ALTER_CONFIGS -> new ConfigCalls(client).replace((AlterConfigsRequestData) body);
            case INCREMENTAL_ALTER_CONFIGS ->
                    new ConfigCalls(client).alter((IncrementalAlterConfigsRequestData) body);
            case JOIN_GROUP ->
                    new MemberCalls(client, version)
                            .join((JoinGroupRequestData) body, request.clientId());
            case SYNC_GROUP -> new MemberCalls(client, version).sync((SyncGroupRequestData) body);
            case HEARTBEAT ->
                    new MemberCalls(client, version).heartbeat((HeartbeatRequestData) body);
            case LEAVE_GROUP ->
                    new MemberCalls(client, version).leave((LeaveGroupRequestData) body);
            case DESCRIBE_GROUPS ->
                    new GroupCalls(client).describe((DescribeGroupsRequestData) body);
            case LIST_GROUPS -> new GroupCalls(client).list((ListGroupsRequestData) body);
            case DELETE_GROUPS -> new GroupCalls(client).delete((DeleteGroupsRequestData) body);
            case OFFSET_COMMIT ->
                    new OffsetCalls(client, version).commit((OffsetCommitRequestData) body);
            case TXN_OFFSET_COMMIT ->
                    new OffsetCalls(client, version)
                            .commitInTransaction((TxnOffsetCommitRequestData) body);
            case OFFSET_FETCH ->
                    new OffsetCalls(client, version).fetch((OffsetFetchRequestData) body);
            case OFFSET_DELETE ->
                    new OffsetCalls(client, version).delete((OffsetDeleteRequestData) body);
            case INIT_PRODUCER_ID ->
                    new TransactionCalls(client, version)
                            .initialize((InitProducerIdRequestData) body);
            case ADD_PARTITIONS_TO_TXN ->
                    new TransactionCalls(client, version)
                            .addPartitions((AddPartitionsToTxnRequestData) body);
            case ADD_OFFSETS_TO_TXN ->
                    new TransactionCalls(client, version)
                            .addGroup((AddOffsetsToTxnRequestData) body);
            case END_TXN -> new TransactionCalls(client, version).end((EndTxnRequestData) body);
        };
    }

    private static ApiVersionsResponseData versions(Request request) {
        if (request.isTooNew())
            return Api.advertised().setErrorCode(Code.UNSUPPORTED_VERSION.number());
        return request.version() < 3 ? Api.advertised() : Api.withFeatures(Api.advertised());
    }
}
