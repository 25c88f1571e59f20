package io.capstan.console.cluster;

import io.capstan.console.fault.NodeFaults;
import io.capstan.server.telemetry.RecentEvent;
import io.capstan.server.telemetry.RequestTotals;
import java.util.List;
import java.util.Optional;

/// What a node tells the consoles of its cluster besides its status.
///
/// `faults` is empty if the node allows none.
public record NodeFigures(
        RequestTotals requests,
        List<RecentEvent> events,
        List<RoundTrips.RoundTrip> roundTrips,
        Optional<NodeFaults.Report> faults) {}
