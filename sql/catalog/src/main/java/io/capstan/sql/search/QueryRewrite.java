package io.capstan.sql.search;

import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Node;
import io.capstan.sql.type.search.TsQuery.Not;
import io.capstan.sql.type.search.TsQuery.Operator;
import io.capstan.sql.type.search.TsQuery.Pair;
import io.capstan.sql.type.search.TsQuery.Term;
import io.capstan.sql.type.search.TsQueryFormat;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `ts_rewrite`: replaces a part of a query wherever it occurs. The order and grouping of the
/// operands of `&` and `|` do not matter, so these are flattened and sorted first.
public final class QueryRewrite {
    /// An operator with all its operands, from right to left, or a term. `head` is the node that it
    /// comes from, of which only the term, or the operator and distance, count.
    private record Tree(Node head, List<Tree> operands) {
        boolean isCommutative() {
            return head instanceof Pair pair && pair.operator() != Operator.PHRASE;
        }

        /// Trees sort by it, descending.
        int code() {
            return switch (head) {
                case Term _ -> 0;
                case Not _ -> 1;
                case Pair pair -> pair.operator().code;
            };
        }
    }

    private @Nullable Tree tree;

    public QueryRewrite(TsQuery query) {
        this.tree = query.root() == null ? null : treeOf(query.root());
    }

    /// An empty substitute removes the target.
    public void replace(TsQuery target, TsQuery substitute) {
        if (tree == null || target.root() == null) return;
        Tree replacement = substitute.root() == null ? null : treeOf(substitute.root());
        tree = replaceIn(normalize(tree), normalize(treeOf(target.root())), replacement);
    }

    /// Flattens and sorts the result, as is done after each rule that comes from a table.
    public void normalize() {
        if (tree != null) tree = normalize(tree);
    }

    public TsQuery result() {
        return new TsQuery(tree == null ? null : nodeOf(tree));
    }

    private static @Nullable Tree replaceIn(Tree tree, Tree target, @Nullable Tree substitute) {
        if (compare(tree, target) == 0) return substitute;
        if (tree.head() instanceof Term) return tree;
        List<Tree> candidates = new ArrayList<>(tree.operands());
        boolean replacesSome =
                tree.isCommutative()
                        && tree.code() == target.code()
                        && removeAll(candidates, target.operands());
        Tree added = replacesSome && substitute != null ? arrange(substitute, false) : null;
        if (!replacesSome) candidates = new ArrayList<>(tree.operands());
        if (added != null) candidates.add(added);
        if (replacesSome) candidates.sort(QueryRewrite::compare);
        var operands = new ArrayList<Tree>();
        for (Tree operand : candidates) {
            Tree replaced =
                    isSame(operand, added) ? operand : replaceIn(operand, target, substitute);
            if (replaced != null) operands.add(replaced);
        }
        if (operands.isEmpty()) return null;
        return operands.size() == 1 && tree.head() instanceof Pair
                ? operands.getFirst()
                : new Tree(tree.head(), operands);
    }

    @SuppressWarnings("ReferenceEquality") // An equal operand that was there before is searched.
    private static boolean isSame(Tree operand, @Nullable Tree substitute) {
        return operand == substitute;
    }

    /// Both lists are sorted. Returns whether all were there.
    private static boolean removeAll(List<Tree> operands, List<Tree> wanted) {
        int found = 0;
        for (Iterator<Tree> each = operands.iterator(); each.hasNext() && found < wanted.size(); ) {
            if (compare(each.next(), wanted.get(found)) != 0) continue;
            each.remove();
            found++;
        }
        return found == wanted.size();
    }

    private static Tree normalize(Tree tree) {
        return arrange(tree, true);
    }

    /// Sorts the operands of `&` and `|`.
    private static Tree arrange(Tree tree, boolean flattens) {
        var operands = new ArrayList<Tree>();
        for (Tree operand : tree.operands()) {
            Tree normal = arrange(operand, flattens);
            if (flattens && tree.isCommutative() && normal.code() == tree.code())
                operands.addAll(normal.operands());
            else operands.add(normal);
        }
        if (tree.isCommutative()) operands.sort(QueryRewrite::compare);
        return new Tree(tree.head(), operands);
    }

    private static int compare(Tree a, Tree b) {
        if (a.head() instanceof Term x && b.head() instanceof Term y) {
            int order =
                    Integer.compare(
                            TsQueryFormat.checksum(y.word()), TsQueryFormat.checksum(x.word()));
            return order != 0 ? order : x.word().compareTo(y.word());
        }
        int order =
                a.code() != b.code()
                        ? b.code() - a.code()
                        : b.operands().size() - a.operands().size();
        for (int i = 0; order == 0 && i < a.operands().size(); i++)
            order = compare(a.operands().get(i), b.operands().get(i));
        return order == 0 && a.head() instanceof Pair x && b.head() instanceof Pair y
                ? y.distance() - x.distance()
                : order;
    }

    private static Tree treeOf(Node node) {
        return new Tree(
                node,
                switch (node) {
                    case Term _ -> List.of();
                    case Not not -> List.of(treeOf(not.operand()));
                    case Pair pair -> List.of(treeOf(pair.right()), treeOf(pair.left()));
                });
    }

    private static Node nodeOf(Tree tree) {
        return switch (tree.head()) {
            case Term term -> term;
            case Not _ -> new Not(nodeOf(tree.operands().getFirst()));
            case Pair pair -> {
                // PostgreSQL pairs the first two, and then moves the last one to the second place.
                Node node = nodeOf(tree.operands().getFirst());
                for (int i = 1, count = tree.operands().size(); i < count; i++)
                    node =
                            new Pair(
                                    pair.operator(),
                                    pair.distance(),
                                    nodeOf(tree.operands().get(i == 1 ? 1 : count + 1 - i)),
                                    node);
                yield node;
            }
        };
    }
}
