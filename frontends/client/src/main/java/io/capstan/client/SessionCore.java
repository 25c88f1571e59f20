package io.capstan.client;

import io.capstan.core.Internal;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.request.Refusal;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// A client's session without its threads and clocks: [ClientCore] over frames, or [PortSession]
/// inside a node. One thread at a time.
///
/// Invariant: every submitted request is finished exactly once, at its deadline at the latest.
public interface SessionCore {

    /// Returns the ticket of the request's [result][FinishedRequest].
    long submit(long monotonicNanos, long wallMillis, ClientRequest request, Requester requester);

    /// Time has passed: repeats requests that are due and ends those past their deadline.
    void elapsed(long monotonicNanos);

    /// When [#elapsed] must be called next; `Long.MAX_VALUE` if it need not be.
    long nextTimerNanos();

    /// The requests finished since the last call, in that order.
    List<FinishedRequest> drainResults();

    /// Ends every request that is not finished: one that may have taken effect as unknown, any
    /// other as refused.
    void close(long monotonicNanos);

    Session session();

    /// The listener hears of a copy that has replaced a table, before any request follows it there.
    /// It may hear of the same one again.
    @Internal
    void onTableReplaced(Consumer<TableCopy> listener);

    /// What this session has seen, as text that another session can [import][#importSession].
    String exportSession();

    /// Takes in what another session has seen. Why that cannot be, where it cannot; then nothing
    /// has changed. Ask a node something first: what a token may claim is judged by what nodes say.
    Optional<Refusal> importSession(SessionTokenText.ClusterToken carried);

    /// The cluster's time, as its nodes report it; before their first answer, the wall clock's.
    HybridTime clusterTime(long monotonicNanos, long wallMillis);

    /// Whether a node has reported the cluster's time.
    boolean hasHeardFromNode();
}
