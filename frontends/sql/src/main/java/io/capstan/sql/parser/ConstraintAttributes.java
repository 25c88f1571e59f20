package io.capstan.sql.parser;

import io.capstan.sql.syntax.TableConstraint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The phrases after a constraint that say when it is checked: DEFERRABLE, INITIALLY, NOT VALID.
final class ConstraintAttributes {
    private final int position;
    private @Nullable Boolean deferrable;
    private @Nullable Boolean initiallyDeferred;
    private boolean notValid;

    private ConstraintAttributes(int position) {
        this.position = position;
    }

    /// Reads the phrases. After a column's constraint, any other NOT begins NOT NULL.
    static ConstraintAttributes read(Tokens in, boolean ofTable) {
        var attributes = new ConstraintAttributes(in.position());
        while (atTiming(in) || (ofTable && in.atAny("not", "no"))) {
            attributes.readPhrase(in);
        }
        return attributes;
    }

    static boolean atTiming(Tokens in) {
        return in.atAny("deferrable", "initially") || in.at("not", "deferrable");
    }

    boolean notValid() {
        return notValid;
    }

    TableConstraint applyTo(TableConstraint constraint) {
        boolean deferred = Objects.equals(initiallyDeferred, true);
        boolean canDefer = deferred || Objects.equals(deferrable, true);
        if (constraint instanceof TableConstraint.ForeignKey key) {
            return new TableConstraint.ForeignKey(
                    key.name(),
                    key.columns(),
                    key.referencedTable(),
                    key.referencedColumns(),
                    key.matchFull(),
                    key.onUpdate(),
                    key.onDelete(),
                    canDefer,
                    deferred,
                    key.position());
        }
        if (canDefer) {
            throw new UnsupportedSyntaxException(
                    "DEFERRABLE on anything but a foreign key", position);
        }
        if (notValid && !(constraint instanceof TableConstraint.Check)) {
            throw new UnsupportedSyntaxException("NOT VALID on a primary or unique key", position);
        }
        return constraint;
    }

    private void readPhrase(Tokens in) {
        int phrasePosition = in.position();
        in.refuse("no", "NO INHERIT");
        if (in.accept("not", "valid")) {
            notValid = true;
        } else if (in.accept("initially")) {
            initiallyDeferred =
                    consistent(
                            initiallyDeferred,
                            in.expectAny("deferred", "immediate").equals("deferred"),
                            phrasePosition);
        } else {
            deferrable = consistent(deferrable, !in.accept("not"), phrasePosition);
            in.expect("deferrable");
        }
        if (Objects.equals(initiallyDeferred, true) && Objects.equals(deferrable, false)) {
            throw Tokens.error(
                    "constraint declared INITIALLY DEFERRED must be DEFERRABLE", phrasePosition);
        }
    }

    private static boolean consistent(@Nullable Boolean earlier, boolean value, int position) {
        if (earlier != null && earlier != value) {
            throw Tokens.error("conflicting constraint properties", position);
        }
        return value;
    }
}
