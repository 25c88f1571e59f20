package io.capstan.kafka.session;

import io.capstan.client.Promise;
import io.capstan.core.consistency.Consistency;
import io.capstan.kafka.group.GroupSteps;
import io.capstan.kafka.group.OffsetSteps;
import io.capstan.kafka.group.Phase;
import io.capstan.kafka.program.Code;
import io.capstan.kafka.store.Coordinators;
import java.util.function.Predicate;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteGroupsResponseData.DeletableGroupResult;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroupMember;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;

/// Serves the administration of groups: `DescribeGroups`, `ListGroups` and `DeleteGroups`.
record GroupCalls(Client client) {
    private Coordinators coordinators() {
        return client.shared.coordinators();
    }

    Promise<DescribeGroupsResponseData> describe(DescribeGroupsRequestData request) {
        return TopicCalls.inTurns(
                        request.groups().stream().distinct().toList(),
                        name -> {
                            var result =
                                    new DescribeGroupsResponseData.DescribedGroup()
                                            .setGroupId(name);
                            return client.coordinate(
                                    () -> {
                                        client.requireGroup(name);
                                        if (request.includeAuthorizedOperations())
                                            result.setAuthorizedOperations(
                                                    AuthorizedOperations.ON_GROUP);
                                        return coordinators()
                                                .run(name, new GroupSteps.Describe(name))
                                                .map(found ->
                                                        found.map(group -> show(group, result))
                                                                .orElseGet(() ->
                                                                        result.setGroupState(
                                                                                "Dead")));
                                    },
                                    code -> result.setErrorCode(code.number()));
                        })
                .map(groups -> new DescribeGroupsResponseData().setGroups(groups));
    }

    private static DescribeGroupsResponseData.DescribedGroup show(
            GroupSteps.Description group, DescribeGroupsResponseData.DescribedGroup result) {
        for (GroupSteps.Described each : group.members())
            result.members()
                    .add(
                            new DescribedGroupMember()
                                    .setMemberId(each.member().name().id())
                                    .setGroupInstanceId(
                                            each.member().name().instance().orElse(null))
                                    .setClientId(each.member().client())
                                    .setClientHost(each.member().host())
                                    .setMemberMetadata(each.metadata().toArray())
                                    .setMemberAssignment(each.assignment().toArray()));
        return result.setGroupState(group.phase().word())
                .setProtocolType(group.protocolType())
                .setProtocolData(group.phase() == Phase.STABLE ? group.protocol() : "");
    }

    /// Clients ask every broker and join the lists, some without removing duplicates. So only the
    /// first lists any.
    Promise<ListGroupsResponseData> list(ListGroupsRequestData request) {
        var answer = new ListGroupsResponseData();
        if (!client.shared.node().isFirstGateway()) return Promise.of(answer);
        Predicate<GroupSteps.Listed> isWanted =
                group ->
                        client.seesGroup(group.group())
                                && (request.statesFilter().isEmpty()
                                        || request.statesFilter().stream()
                                                .map(String::strip)
                                                .anyMatch(group.phase().word()::equalsIgnoreCase));
        return client.coordinate(
                () ->
                        coordinators()
                                .list(
                                        Consistency.LINEARIZABLE,
                                        GroupSteps.ListGroups::new,
                                        GroupSteps.Listed::group,
                                        page -> {
                                            page.stream()
                                                    .filter(isWanted)
                                                    .forEach(group ->
                                                            answer.groups()
                                                                    .add(
                                                                            new ListGroupsResponseData
                                                                                            .ListedGroup()
                                                                                    .setGroupId(
                                                                                            group
                                                                                                    .group())
                                                                                    .setProtocolType(
                                                                                            group
                                                                                                    .protocolType())
                                                                                    .setGroupState(
                                                                                            group.phase()
                                                                                                    .word())));
                                            return Promise.done();
                                        })
                                .map(_ -> answer),
                code -> new ListGroupsResponseData().setErrorCode(code.number()));
    }

    Promise<DeleteGroupsResponseData> delete(DeleteGroupsRequestData request) {
        var answer = new DeleteGroupsResponseData();
        return TopicCalls.inTurns(
                        request.groupsNames().stream().distinct().toList(),
                        name ->
                                client.coordinate(
                                                () -> {
                                                    client.requireGroup(name);
                                                    return Promise.until(() ->
                                                                    coordinators()
                                                                            .run(
                                                                                    name,
                                                                                    new OffsetSteps
                                                                                            .DeleteGroup(
                                                                                            name)))
                                                            .map(_ -> Code.NONE);
                                                },
                                                code -> code)
                                        .map(code ->
                                                new DeletableGroupResult()
                                                        .setGroupId(name)
                                                        .setErrorCode(code.number())))
                .map(results -> {
                    answer.results().addAll(results);
                    return answer;
                });
    }
}
