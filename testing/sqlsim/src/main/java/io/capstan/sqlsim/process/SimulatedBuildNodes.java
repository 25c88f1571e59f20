package io.capstan.sqlsim.process;

import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.sql.table.write.BuildNodes;
import io.capstan.sql.table.write.BuildTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Runs the tasks of one process's index builds on threads of the others.
///
/// With `faultChance` a call ends without an answer, as when its connection breaks, while the task
/// has yet to begin or goes on.
record SimulatedBuildNodes(
        SqlProcess own, List<SqlProcess> peers, Randomness random, double faultChance)
        implements BuildNodes {
    /// Some of these tasks begin in their lifetime, and some after it.
    private static final List<Integer> MAX_DELAYS_MILLIS = List.of(500, 2_000, 5_000, 40_000);

    @Override
    public List<String> alive() {
        return peers.stream().filter(SqlProcess::isAlive).map(SqlProcess::nodeName).toList();
    }

    @Override
    public Call start(String node, Bytes task) {
        own.noteSent(task);
        List<Optional<Bytes>> answers = new ArrayList<>();
        SqlProcess peer =
                peers.stream()
                        .filter(each -> each.isAlive() && each.nodeName().equals(node))
                        .findFirst()
                        .orElse(null);
        boolean breaks = random.chance(faultChance);
        if (peer == null || breaks) answers.add(Optional.empty());
        if (peer != null)
            peer.startThread(
                    0,
                    () -> {
                        if (breaks) peer.sleep(random.below(random.pick(MAX_DELAYS_MILLIS)));
                        answers.add(peer.runBuildTask(task));
                    },
                    () -> answers.add(Optional.empty()));
        long endMicros = own.monotonicMicros() + BuildTask.LIFETIME.toMillis() * 1_000;
        return new Call() {
            @Override
            public boolean hasEnded() {
                return !answers.isEmpty()
                        || peer == null
                        || !peer.isAlive()
                        || own.monotonicMicros() > endMicros;
            }

            @Override
            public Optional<Bytes> answer() {
                return answers.isEmpty() ? Optional.empty() : answers.getFirst();
            }
        };
    }
}
