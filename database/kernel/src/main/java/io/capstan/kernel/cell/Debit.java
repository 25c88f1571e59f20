package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Command;
import io.capstan.core.request.NodeOperation;
import java.math.BigInteger;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A put by which one replica adds to a cell of its own, unless its debits would pass a limit. That
/// is all that replicas know of SQL's bounded counters.
///
/// The put has one cell. Its value is the amount, its timestamp is that of the row's marker, and
/// its element begins with the name of an account. The limit is for all cells of that column and
/// account together.
///
/// A repeated request may be debited twice.
@Internal
public record Debit(ReplicaId replica, BigInteger limit) {
    public static final int ACCOUNT_BYTES = Long.BYTES;

    /// No context of a read or of a CRDT begins with it.
    private static final Bytes MARKER = Bytes.wrap(new byte[] {(byte) 0xC8});

    private static final int HEADER_BYTES = 1 + Long.BYTES;

    public Bytes context() {
        return MARKER.concat(Bytes.ofLong(replica.value())).concat(encode(limit));
    }

    public static boolean isContext(Bytes context) {
        return context.length() > HEADER_BYTES && context.startsWith(MARKER);
    }

    /// Null for any other operation.
    public static @Nullable Debit in(NodeOperation operation) {
        if (!(operation instanceof Command.ConditionalWrite write) || write.mutations().size() != 1)
            return null;
        Bytes context = write.mutations().get(0).context();
        return isContext(context)
                ? new Debit(
                        new ReplicaId(context.longAt(1)),
                        decode(context.slice(HEADER_BYTES, context.length())))
                : null;
    }

    public static boolean isWellFormed(Cells put) {
        Cell cell = put.all().get(0);
        return put.all().size() == 1
                && cell.kind() == Cell.Kind.VALUE
                && cell.element().length() >= ACCOUNT_BYTES
                && decode(cell.value()).signum() > 0;
    }

    /// The cell with its new sum. Empty if that passes the limit, or `held` is not the row that the
    /// put means.
    public Optional<Cells> apply(Cells put, Cells held) {
        Cell debit = put.all().get(0);
        if (!held.contains(Cell.marker(debit.timestamp()))) return Optional.empty();
        BigInteger amount = decode(debit.value());
        if (sumOf(held, debit.column(), debit.element().slice(0, ACCOUNT_BYTES))
                        .add(amount)
                        .compareTo(limit)
                > 0) return Optional.empty();
        return Optional.of(Cells.of(added(held, debit)));
    }

    /// The cell that replaces the row's in this place, and has the sum of both.
    public static Cell added(Cells row, Cell amount) {
        Cell before = row.find(amount.column(), amount.element());
        if (before == null) return amount;
        return Cell.value(
                amount.column(),
                amount.element(),
                encode(decode(before.value()).add(decode(amount.value()))),
                before.timestamp() + 1);
    }

    public static BigInteger sumOf(Cells row, int column, Bytes elementPrefix) {
        BigInteger sum = BigInteger.ZERO;
        for (Cell cell : row.all())
            if (cell.column() == column && cell.element().startsWith(elementPrefix))
                sum = sum.add(decode(cell.value()));
        return sum;
    }

    public static Bytes encode(BigInteger amount) {
        return Bytes.wrap(amount.toByteArray());
    }

    public static BigInteger decode(Bytes amount) {
        return amount.isEmpty() ? BigInteger.ZERO : new BigInteger(amount.toArray());
    }
}
