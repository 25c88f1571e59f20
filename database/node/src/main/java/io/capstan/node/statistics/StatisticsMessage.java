package io.capstan.node.statistics;

import io.capstan.core.Bytes;
import io.capstan.core.request.AdminOperation.StatisticsRequest;
import io.capstan.core.statistics.NodeStatistics;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.NodeStatisticsCodec;
import io.capstan.core.wire.StatisticsRequestCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Optional;

/// What nodes send each other in an envelope of the kind `STATISTICS`. A report repeats the number
/// of the survey whose question it answers.
sealed interface StatisticsMessage {
    int QUESTION = 1;
    int REPORT = 2;
    int REPORT_WITH_WORK = 3;

    record Question(long survey, StatisticsRequest request) implements StatisticsMessage {}

    record Report(long survey, NodeStatistics statistics, Optional<NodeWork> work)
            implements StatisticsMessage {}

    default Bytes encode() {
        WireWriter out = new WireWriter();
        switch (this) {
            case Question(long survey, StatisticsRequest request) ->
                    StatisticsRequestCodec.INSTANCE.write(request, out.u8(QUESTION).i64(survey));
            case Report(long survey, NodeStatistics statistics, Optional<NodeWork> work) -> {
                out.u8(work.isPresent() ? REPORT_WITH_WORK : REPORT).i64(survey);
                NodeStatisticsCodec.INSTANCE.write(statistics, out);
                work.ifPresent(its -> its.write(out));
            }
        }
        return out.take();
    }

    static StatisticsMessage decode(Bytes body) {
        // A report is kept for a while, and its keys would hold on to the whole frame.
        WireReader in = new WireReader(body.compact());
        StatisticsMessage message =
                switch (in.u8()) {
                    case QUESTION ->
                            new Question(in.i64(), StatisticsRequestCodec.INSTANCE.read(in));
                    case REPORT ->
                            new Report(
                                    in.i64(),
                                    NodeStatisticsCodec.INSTANCE.read(in),
                                    Optional.empty());
                    case REPORT_WITH_WORK ->
                            new Report(
                                    in.i64(),
                                    NodeStatisticsCodec.INSTANCE.read(in),
                                    Optional.of(NodeWork.read(in)));
                    default -> throw new MalformedDataException("unknown message about statistics");
                };
        in.requireEnd();
        return message;
    }
}
