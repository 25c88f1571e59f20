package io.capstan.postgres;

import io.capstan.serving.session.ClientConnection;
import io.capstan.serving.session.Priority;
import io.capstan.sql.api.Offer;
import io.capstan.sql.api.SqlSession;
import io.capstan.sql.error.SqlException;
import java.util.function.BooleanSupplier;

/// Carries out one message, and knows which ones the event loop can carry out. The same code
/// answers a message on the loop and in the pool.
final class MessageHandler {
    enum Progress {
        DONE,
        /// The engine is working on an offer. The same message must be handled on the loop again.
        WAITING,
        NEEDS_THREAD,
        /// The engine has begun, and may hold locks or have an outcome to report. So the pool must
        /// handle the message, even if its client no longer wants that.
        NEEDS_THREAD_TO_FINISH
    }

    private final MessageReader in;
    private final MessageWriter out;
    private final SqlSession session;
    private final Portals portals;
    private final SimpleQueries simple;
    private final ExtendedQueries extended;
    private final PendingOffer offer;
    private final BooleanSupplier unnamedExecuteFollows;

    MessageHandler(
            ClientConnection connection,
            MessageReader in,
            MessageWriter out,
            SqlSession session,
            Portals portals) {
        this.in = in;
        this.out = out;
        this.session = session;
        this.portals = portals;
        simple = new SimpleQueries(connection, session, portals, out);
        extended = new ExtendedQueries(connection, session, portals, out);
        offer = new PendingOffer(connection);
        unnamedExecuteFollows = in::isUnnamedExecuteNext;
    }

    Progress handleOnLoop(MessageType type) {
        if (!offer.exists() && !begin(type)) return Progress.NEEDS_THREAD;
        if (offer.exists()) {
            Offer answer = offer.poll();
            if (answer == null) return Progress.WAITING;
            if (answer != Offer.COMPLETED)
                return offer.hasWaited() ? Progress.NEEDS_THREAD_TO_FINISH : Progress.NEEDS_THREAD;
        }
        handle(type);
        return Progress.DONE;
    }

    Progress handleInPool(MessageType type) {
        handle(type);
        return Progress.DONE;
    }

    /// Returns whether the message may stay on the loop, and makes the offer on which that depends.
    private boolean begin(MessageType type) {
        if (in.isBodyLarge() || !portals.closeAtOnce()) return false;
        return switch (type) {
            case QUERY -> {
                extended.closeUnnamed();
                yield simple.offer(in.fields(MessageBody::onlyText), offer);
            }
            case PARSE -> extended.prepareShort(in.fields(ParseMessage::read));
            case BIND -> extended.bindsAtOnce(in.fields(BindMessage::read));
            case DESCRIBE ->
                    extended.describesAtOnce(in.fields(Target::read), unnamedExecuteFollows);
            case EXECUTE -> extended.offer(in.fields(ExecuteMessage::read), in.isSyncNext(), offer);
            case CLOSE -> extended.closesAtOnce(in.fields(Target::read));
            case SYNC -> {
                offer.make(session::offerSync);
                yield true;
            }
            case FUNCTION_CALL -> false;
            case FLUSH, COPY_DATA, COPY_DONE, COPY_FAIL, TERMINATE -> true;
        };
    }

    private void handle(MessageType type) {
        switch (type) {
            case QUERY -> {
                extended.closeUnnamed();
                simple.query(in.fields(MessageBody::onlyText));
            }
            case PARSE -> extended.parse(in.fields(ParseMessage::read));
            case BIND -> extended.bind(in.fields(BindMessage::read));
            case DESCRIBE -> extended.describe(in.fields(Target::read), unnamedExecuteFollows);
            case EXECUTE -> extended.execute(in.fields(ExecuteMessage::read), in.isSyncNext());
            case CLOSE -> extended.close(in.fields(Target::read));
            case FLUSH -> out.flush();
            case SYNC -> session.sync();
            case FUNCTION_CALL -> extended.call(in.body());
            // A client goes on sending the data of a COPY until it reads that the COPY has failed.
            case COPY_DATA, COPY_DONE, COPY_FAIL, TERMINATE -> {}
        }
    }

    Priority priority(MessageType type, boolean hasBegun) {
        if (!in.isBodyLarge() && isUrgent(type)) return Priority.URGENT;
        return hasBegun || session.mayHoldLocks() ? Priority.AWAITED : Priority.ORDINARY;
    }

    private boolean isUrgent(MessageType type) {
        try {
            return switch (type) {
                case QUERY -> UrgentStatements.includes(in.fields(MessageBody::onlyText));
                case PARSE -> UrgentStatements.includes(in.fields(ParseMessage::read).text());
                case BIND ->
                        extended.isUrgent(
                                new Target(false, in.fields(BindMessage::read).statement()));
                case DESCRIBE -> extended.isUrgent(in.fields(Target::read));
                case EXECUTE ->
                        extended.isUrgent(
                                new Target(true, in.fields(ExecuteMessage::read).portal()));
                case SYNC -> true;
                case CLOSE, FLUSH, FUNCTION_CALL, COPY_DATA, COPY_DONE, COPY_FAIL, TERMINATE ->
                        false;
            };
        } catch (SqlException malformed) {
            return false;
        }
    }

    /// Releases what the loop has prepared for a message that will not be handled.
    void abandon() {
        simple.abandon();
    }
}
