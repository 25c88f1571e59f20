package io.capstan.dynamo.partiql;

import io.capstan.dynamo.expression.ItemCondition;
import io.capstan.dynamo.expression.Operand;
import io.capstan.dynamo.expression.Path;
import io.capstan.dynamo.expression.PathTree;
import io.capstan.dynamo.expression.Update;
import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/// Parses `SELECT`, `INSERT`, `UPDATE`, `DELETE` and `EXISTS`.
public final class StatementParser {
    private final Lexer tokens;
    private final TermParser terms;

    private StatementParser(String text, Iterator<Value> parameters) {
        this.tokens = new Lexer(text);
        this.terms = new TermParser(tokens, parameters);
    }

    public static Statement parse(String text, List<Value> parameters) {
        Iterator<Value> unused = parameters.iterator();
        StatementParser parser = new StatementParser(text, unused);
        Statement statement = parser.statement();
        parser.tokens.accept(";");
        if (!parser.tokens.peek(0).isEmpty()) throw parser.tokens.unexpected();
        if (unused.hasNext()) throw TermParser.parameterMismatch();
        return statement;
    }

    private Statement statement() {
        if (tokens.accept("SELECT")) return select();
        if (tokens.accept("INSERT")) return insert();
        if (tokens.accept("UPDATE")) return update();
        if (tokens.accept("DELETE")) return delete();
        if (!terms.acceptCall("EXISTS")) throw Lexer.malformed("Expected data manipulation");
        tokens.expect("SELECT");
        Statement.Select select = terms.closed(select());
        if (select.index() != null)
            throw ApiException.validation(
                    "Reads on indices are not supported within transactions.");
        return new Statement.Exists(select.table(), select.where());
    }

    private Statement.Select select() {
        List<Path> columns = new ArrayList<>();
        if (!tokens.accept("*")) {
            do columns.add(terms.path());
            while (tokens.accept(","));
        }
        tokens.expect("FROM");
        String table = terms.name();
        String index = tokens.accept(".") ? terms.name() : null;
        ItemCondition where = where();
        List<Statement.Order> order = new ArrayList<>();
        if (tokens.accept("ORDER")) {
            tokens.expect("BY");
            do
                order.add(
                        new Statement.Order(
                                terms.name(), !tokens.accept("ASC") && tokens.accept("DESC")));
            while (tokens.accept(","));
        }
        if (tokens.accept("LIMIT")) throw ApiException.validation("Unsupported clause: LIMIT");
        return new Statement.Select(table, index, columns, where, order);
    }

    private ItemCondition where() {
        return tokens.accept("WHERE") ? terms.condition() : ItemCondition.always();
    }

    private String writtenTable() {
        String table = terms.name();
        if (tokens.accept("."))
            throw ApiException.validation("This operation is not supported on an index");
        return table;
    }

    private Statement insert() {
        tokens.expect("INTO");
        String table = writtenTable();
        tokens.expect("VALUE");
        if (terms.value() instanceof Item item) return new Statement.Insert(table, item);
        throw ApiException.validation(
                "Unsupported operation: Inserting multiple items in a single statement is not supported, use \"INSERT INTO tableName VALUE item\" instead");
    }

    private Statement update() {
        String table = writtenTable();
        List<Update.Action> actions = new ArrayList<>();
        while (true) {
            boolean sets = tokens.accept("SET");
            if (!sets && !tokens.accept("REMOVE")) break;
            do actions.add(sets ? assignment() : Update.Action.remove(terms.path()));
            while (tokens.accept(","));
        }
        if (actions.isEmpty()) throw tokens.unexpected();
        Update update = new Update(actions);
        PathTree.of(update.paths(), "");
        return new Statement.Change(table, update, where(), returned());
    }

    private Update.Action assignment() {
        Path path = terms.path();
        tokens.expect("=");
        boolean adds = terms.acceptCall("set_add");
        if (!adds && !terms.acceptCall("set_delete"))
            return new Update.Action(Update.Verb.SET, path, terms.assigned());
        String function = adds ? "SET_ADD" : "SET_DELETE";
        if (!terms.path().equals(path))
            throw ApiException.validation(
                    "The first argument to " + function + " must equal the assignment value");
        Value members = terms.closed(terms.afterComma(terms::value));
        if (!members.type().isSet())
            throw ApiException.validation(
                    "The second argument to " + function + " must be a value with type SET");
        return new Update.Action(
                adds ? Update.Verb.ADD : Update.Verb.DELETE, path, new Operand.Constant(members));
    }

    private Statement delete() {
        tokens.expect("FROM");
        Statement.Delete delete = new Statement.Delete(writtenTable(), where(), returned());
        if (delete.returned().equals("NONE") || delete.returned().equals("ALL_OLD")) return delete;
        throw ApiException.validation(
                "Invalid returning clause: RETURNING "
                        + delete.returned().replace("UPDATED", "MODIFIED").replace('_', ' ')
                        + " *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
    }

    private String returned() {
        if (!tokens.accept("RETURNING")) return "NONE";
        boolean isAll = tokens.accept("ALL");
        if (!isAll) tokens.expect("MODIFIED");
        boolean isOld = tokens.accept("OLD");
        if (!isOld) tokens.expect("NEW");
        tokens.expect("*");
        return (isAll ? "ALL_" : "UPDATED_") + (isOld ? "OLD" : "NEW");
    }
}
