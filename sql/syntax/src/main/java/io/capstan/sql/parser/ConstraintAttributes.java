package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.CreateTrigger;
import io.capstan.sql.syntax.KeyClauses;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.TableConstraint;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The phrases after a constraint that say when it is checked: DEFERRABLE, INITIALLY, NOT VALID.
final class ConstraintAttributes {
    private final int position;
    private @Nullable Boolean deferrable;
    private @Nullable Boolean initiallyDeferred;
    private boolean notValid;
    private boolean noInherit;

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

    AlterAction alter(String constraint) {
        return new AlterAction.AlterConstraint(constraint, canDefer(), isDeferred());
    }

    CreateTrigger.Constraint ofTrigger(@Nullable QualifiedName referenced) {
        refuseIf(notValid, "TRIGGER", "NOT VALID");
        refuseIf(noInherit, "TRIGGER", "NO INHERIT");
        return new CreateTrigger.Constraint(referenced, canDefer(), isDeferred());
    }

    private boolean isDeferred() {
        return Objects.equals(initiallyDeferred, true);
    }

    private boolean canDefer() {
        return isDeferred() || Objects.equals(deferrable, true);
    }

    TableConstraint applyTo(TableConstraint constraint) {
        return switch (constraint) {
            case TableConstraint.ForeignKey key -> {
                refuseIf(noInherit, "FOREIGN KEY", "NO INHERIT");
                yield new TableConstraint.ForeignKey(
                        key.name(),
                        key.columns(),
                        key.referencedTable(),
                        key.referencedColumns(),
                        key.matchFull(),
                        key.onUpdate(),
                        key.onDelete(),
                        key.setOnDelete(),
                        canDefer(),
                        isDeferred(),
                        key.position());
            }
            case TableConstraint.Check check -> {
                refuseIf(canDefer(), "CHECK", "DEFERRABLE");
                yield new TableConstraint.Check(
                        check.name(),
                        check.condition(),
                        check.noInherit() || noInherit,
                        check.position());
            }
            case TableConstraint.PrimaryKey key ->
                    new TableConstraint.PrimaryKey(
                            key.name(),
                            key.columns(),
                            key.options(),
                            timed(key.clauses(), "PRIMARY KEY"),
                            key.position());
            case TableConstraint.Unique key ->
                    new TableConstraint.Unique(
                            key.name(),
                            key.columns(),
                            key.nullsNotDistinct(),
                            key.options(),
                            timed(key.clauses(), "UNIQUE"),
                            key.position());
            case TableConstraint.Exclude key ->
                    new TableConstraint.Exclude(
                            key.name(),
                            key.method(),
                            key.elements(),
                            key.operators(),
                            key.options(),
                            key.where(),
                            timed(key.clauses(), "EXCLUDE"),
                            key.position());
        };
    }

    private KeyClauses timed(KeyClauses clauses, String kind) {
        refuseIf(notValid, kind, "NOT VALID");
        refuseIf(noInherit, kind, "NO INHERIT");
        return clauses.withTiming(canDefer(), isDeferred());
    }

    private void refuseIf(boolean marked, String kind, String phrase) {
        if (marked)
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            kind + " constraints cannot be marked " + phrase)
                    .at(position);
    }

    private void readPhrase(Tokens in) {
        int phrasePosition = in.position();
        if (in.acceptPhrase("no", "inherit")) {
            noInherit = true;
        } else if (in.accept("not", "valid")) {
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
