package io.capstan.sql.tentative;

import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import java.util.Map;

/// What a replay finds at the leaders in the place of a held transaction's rows.
public interface PresentRows {
    /// By the numbers of the columns; none if the row is gone.
    Map<Integer, String> values(ChangedRow row);

    /// Whether some row has one of its [ChangedRow#newKeys], or conflicts with its
    /// [ChangedRow#checkedKeys].
    boolean isKeyTaken(ChangedRow row);
}
