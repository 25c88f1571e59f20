package io.capstan.kernel.cell;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;

/// How writes that must all take effect get room in their rows. They ask first, and are recorded
/// only if all have room. From then on they are promised, and may pass the limit of a row.
///
/// A put says in its context which of the two it is.
@Internal
public final class RowRoom {
    /// The put is refused if it does not fit, and writes nothing either way.
    public static final Bytes ASKING = Bytes.wrap(new byte[] {(byte) 0xC7, 0});

    public static final Bytes PROMISED = Bytes.wrap(new byte[] {(byte) 0xC7, 1});

    /// A write of more bytes to one row could fill that row in a few steps.
    private static final int LARGE_BYTES = 16 << 10;

    private RowRoom() {}

    public static boolean isContext(Bytes context) {
        return context.equals(ASKING) || context.equals(PROMISED);
    }

    /// Whether a row can grow without end by such writes. Others are never refused for its size.
    public static boolean mayGrow(Cells cells) {
        int bytes = 0;
        int replacedColumn = Cell.ROW;
        for (Cell cell : cells.all()) {
            if (cell.kind() == Cell.Kind.COLUMN_DELETION) replacedColumn = cell.column();
            if (cell.kind() == Cell.Kind.INCREMENT) return true;
            boolean isPart =
                    !cell.element().isEmpty()
                            || (cell.kind() == Cell.Kind.RANGE_DELETION && !cell.value().isEmpty());
            if (isPart && (cell.column() == Cell.ROW || cell.column() != replacedColumn))
                return true;
            bytes += cell.element().length() + cell.value().length();
        }
        return bytes > LARGE_BYTES;
    }
}
