package io.capstan.cli.fault;

import io.capstan.cli.common.TextTable;
import io.capstan.console.fault.LabNode;
import io.capstan.console.fault.LinkSetting;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The nodes and their faults, as `capstan fault` prints them.
final class FaultText {
    private FaultText() {}

    static String url(LabNode node) {
        return "postgresql://capstan@" + node.sql() + "/capstan";
    }

    static List<String> lines(List<LabNode> nodes) {
        TextTable table = new TextTable("NODE", "REGION", "SQL", "STATE", "LINKS");
        for (LabNode node : nodes)
            table.row(
                    node.name(),
                    node.region().isEmpty() ? "-" : node.region(),
                    node.sql(),
                    node.faults().state().name().toLowerCase(Locale.ROOT),
                    links(node.faults().links()));
        List<String> lines = new ArrayList<>(table.lines());
        long millis =
                nodes.stream().mapToLong(node -> node.faults().healsInMillis()).max().orElse(0);
        if (millis > 0)
            lines.add(
                    "The faults end in "
                            + Math.ceilDiv(millis, 1000)
                            + " s, or with: capstan fault heal");
        return lines;
    }

    private static String links(List<LinkSetting> links) {
        if (links.isEmpty()) return "ok";
        return links.stream()
                .map(link -> link.to() + (link.cut() ? " cut" : " " + link.delayMillis() + "ms"))
                .collect(Collectors.joining(", "));
    }
}
