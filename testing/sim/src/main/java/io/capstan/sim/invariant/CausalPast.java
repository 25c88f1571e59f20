package io.capstan.sim.invariant;

import io.capstan.recording.operation.ClientOperation;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The causal past of each session: the values that it wrote or read, those that their writers knew
/// when they wrote, and so on, across tables of all protocols.
///
/// Values are numbered in the order in which their writes began, and a set of values is a bit set.
///
/// Ahamad et al., "Causal Memory: Definitions, Implementation, and Programming" (1995).
final class CausalPast {
    private final List<ClientOperation> writes = new ArrayList<>();

    /// The causal past of each write, by the number of its value.
    private final List<BitSet> pastOfWrites = new ArrayList<>();

    private final Map<String, Integer> numbers = new TreeMap<>();
    private final Map<Integer, BitSet> sessions = new TreeMap<>();

    private BitSet of(int session) {
        return sessions.computeIfAbsent(session, s -> new BitSet());
    }

    /// A value carries the causal past of its writer.
    void invoked(ClientOperation operation) {
        operation
                .value()
                .ifPresent(word -> {
                    numbers.put(word, writes.size());
                    writes.add(operation);
                    pastOfWrites.add((BitSet) of(operation.client()).clone());
                });
    }

    /// The session now knows the values that it read or wrote.
    void completed(ClientOperation operation) {
        if (operation.result() != ClientOperation.Result.OK) return;
        for (String word :
                operation.isRead() ? operation.readValues() : operation.value().stream().toList())
            addWithPast(of(operation.client()), numbers.getOrDefault(word, -1));
    }

    private void addWithPast(BitSet session, int number) {
        if (number < 0) return;
        session.or(pastOfWrites.get(number));
        session.set(number);
    }

    /// The values of this key in the session's causal past.
    List<String> of(int session, String place) {
        return of(session).stream()
                .mapToObj(writes::get)
                .filter(write -> write.tableAndKey().equals(place))
                .flatMap(write -> write.value().stream())
                .toList();
    }
}
