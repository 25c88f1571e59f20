package io.capstan.server.telemetry;

import java.lang.System.Logger.Level;

/// The kinds of events in a node's log. Their names never change. `docs/operate/operations.md` has
/// the same list.
enum LogEventKind {
    NODE_READY("node.ready", Level.INFO, "the node has recovered and listens"),
    NODE_WAITS("node.waits", Level.WARNING, "the starting node waits for other nodes to accept it"),
    NODE_OUTDATED("node.outdated", Level.WARNING, "the node's data folder is an old copy"),
    LOG_DAMAGED(
            "log.damaged", Level.WARNING, "the node has found its log torn, damaged or shortened"),
    NODE_PAUSED("node.paused", Level.WARNING, "the node serves nothing until a clock is corrected"),
    NODE_STOPS(
            "node.stops", Level.INFO, "the node is shutting down and hands over its leaderships"),
    NODE_FAILED("node.failed", Level.ERROR, "the node's data path has stopped permanently"),
    LEADER_ELECTED(
            "leader.elected", Level.INFO, "a replica on this node became leader of its shard"),
    LEADER_LOST(
            "leader.lost", Level.INFO, "a replica on this node lost the leadership of its shard"),
    MEMBER_SUSPECTED("member.suspected", Level.WARNING, "another node is suspected to be down"),
    MEMBER_DEAD(
            "member.dead", Level.WARNING, "another node is considered dead, and its shards react"),
    MEMBER_ALIVE("member.alive", Level.INFO, "another node is alive again"),
    REPLICA_STOPPED(
            "replica.stopped", Level.ERROR, "a replica on this node has stopped permanently"),
    SNAPSHOT_INSTALLED(
            "snapshot.installed", Level.INFO, "a replica on this node installed a snapshot"),
    LIE_SEEN("lie.seen", Level.WARNING, "this node has seen a replica on another node lie"),
    ROWS_MENDED(
            "rows.mended",
            Level.WARNING,
            "a replica on this node lacked rows whose writes it"
                    + " had stored; they were restored"),
    DISK_FULL(
            "disk.full", Level.WARNING, "the node's disk is full, and it begins to refuse writes"),
    DISK_FREED("disk.freed", Level.INFO, "the node's disk has room, and it accepts writes again"),
    LINK_FAILED(
            "link.failed",
            Level.WARNING,
            "the link to another node is broken, although that node runs"),
    LINK_RECOVERED("link.recovered", Level.INFO, "the link to another node works again"),
    FRAME_REFUSED("frame.refused", Level.WARNING, "an invalid frame was refused"),
    CONNECTION_REFUSED(
            "connection.refused", Level.WARNING, "an accepted connection was refused or closed"),
    PEER_REFUSES("peer.refuses", Level.WARNING, "another node refuses the frames of this one"),
    JOIN_STRANGER(
            "join.stranger", Level.WARNING, "a node that --join names belongs to another cluster"),
    CERTIFICATE_LOADED("certificate.loaded", Level.INFO, "the node uses renewed certificates"),
    CERTIFICATE_PROBLEM(
            "certificate.problem",
            Level.WARNING,
            "a certificate expires within 30 days, or renewed files cannot be used"),
    SECRET_PROBLEM(
            "secret.problem",
            Level.WARNING,
            "the key file cannot be used, lacks a key, or differs from another node's"),
    REQUEST_TRACED("request.traced", Level.INFO, "a traced request was answered");

    private final String word;
    private final Level level;
    private final String doc;

    LogEventKind(String word, Level level, String doc) {
        this.word = word;
        this.level = level;
        this.doc = doc;
    }

    /// The name in the log: `capstan.` followed by the word.
    String code() {
        return "capstan." + word;
    }

    Level level() {
        return level;
    }

    String doc() {
        return doc;
    }
}
