package io.capstan.transaction.coordinator;

import io.capstan.core.Bytes;
import io.capstan.core.id.TableId;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Request;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.storage.shard.TransactionReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Divides the pages that a transaction read before a split, so that each lies in one shard again.
///
/// A page carries one hash of all its rows, which no shard can check alone. So its rows are read
/// once more. If they still have that hash, each shard gets the hash of its share. If not, or if
/// they cannot be read, each gets a wrong hash: the check then fails in the shard, which first
/// looks whether the attempt has committed already.
final class PageDivision {
    private final ShardCalls calls;
    private final ShardDirectory directory;
    private final Request request;
    private final TableId table;
    private final PageRead page;
    private final List<Row> rows = new ArrayList<>();

    private PageDivision(
            ShardCalls calls,
            ShardDirectory directory,
            Request request,
            TableId table,
            PageRead page) {
        this.calls = calls;
        this.directory = directory;
        this.request = request;
        this.table = table;
        this.page = page;
    }

    /// For the first page of a commit or recheck that crosses a bound; empty if none does.
    static Optional<PageDivision> neededBy(
            Request request, ShardCalls calls, ShardDirectory directory) {
        for (CommitRequest.TablePart part : checkedRows(request))
            for (PageRead page : part.rows().pageReads())
                if (directory
                        .shardAt(part.table(), page.routingKeys().from())
                        .filter(shard -> !page.liesIn(shard.range()))
                        .isPresent())
                    return Optional.of(
                            new PageDivision(calls, directory, request, part.table(), page));
        return Optional.empty();
    }

    private static List<CommitRequest.TablePart> checkedRows(Request request) {
        if (request.operation() instanceof CommitRequest commit) return commit.tables();
        if (request.operation() instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Recheck recheck)
            return List.of(
                    new CommitRequest.TablePart(
                            request.table(),
                            new ReadWriteSet(List.of(), recheck.pages(), List.of())));
        return List.of();
    }

    /// `then` gets the request with the shares in place of the page.
    void start(Consumer<Request> then) {
        readFrom(page.routingKeys().from(), isSame -> then.accept(withShares(isSame)));
    }

    private void readFrom(Bytes start, Consumer<Boolean> then) {
        Optional<ShardDescriptor> shard = directory.shardAt(table, start);
        if (shard.isEmpty() || rows.size() > page.examinedRows()) {
            then.accept(false);
            return;
        }
        int limit = Math.clamp(page.examinedRows() + 1L, 1, Query.MAX_ROWS);
        calls.readFor(
                request,
                shard.get().shard(),
                new RowsToRead.Page(page.keys(), start, limit),
                ReadTime.exactly(time()),
                outcome -> {
                    if (ShardCalls.resultOf(outcome) instanceof TransactionResult.RowsRead read)
                        add(read, shard.get().partitioning(), then);
                    else then.accept(false);
                });
    }

    private void add(
            TransactionResult.RowsRead read, Partitioning partitioning, Consumer<Boolean> then) {
        for (Row row : read.rows())
            if (page.covers(row.key(), partitioning))
                rows.add(new Row(row.key(), Bytes.EMPTY, row.version()));
        Bytes end = read.page().orElseThrow().routingKeys().until();
        if (!end.isEmpty() && page.routingKeys().contains(end)) readFrom(end, then);
        else then.accept(TransactionReader.hashOf(rows) == page.hash());
    }

    /// Any time is right at which the rows have the hash. It must lie before the parts that the
    /// transaction has prepared, or the read would wait for them.
    private HybridTime time() {
        if (request.operation() instanceof TransactionQuery.Read read) return read.time().time();
        CommitRequest commit = (CommitRequest) request.operation();
        return commit.preparedShards().isEmpty() || commit.staging().isPresent()
                ? commit.after()
                : HybridTime.ofMillis(commit.attempt().transaction().startMillis());
    }

    private Request withShares(boolean isSame) {
        List<PageRead> shares = new ArrayList<>();
        for (ShardDescriptor shard : directory.shardsOf(table).values())
            overlap(shard.range())
                    .ifPresent(range -> shares.add(share(range, shard.partitioning(), isSame)));
        // A catalog with a gap must not make a part of the page go unchecked.
        if (!directory.hasAllShards(table)) return request;
        return request.withOperation(replaceIn(request.operation(), shares));
    }

    private Optional<KeyRange> overlap(KeyRange bounds) {
        KeyRange whole = page.routingKeys();
        Bytes from = bounds.contains(whole.from()) ? whole.from() : bounds.from();
        if (!whole.contains(from)) return Optional.empty();
        boolean endsFirst = !bounds.until().isEmpty() && whole.contains(bounds.until());
        return Optional.of(new KeyRange(from, endsFirst ? bounds.until() : whole.until()));
    }

    private PageRead share(KeyRange range, Partitioning partitioning, boolean isSame) {
        long hash =
                TransactionReader.hashOf(
                        rows.stream()
                                .filter(row -> range.contains(partitioning.routingKey(row.key())))
                                .toList());
        return new PageRead(page.keys(), range, isSame ? hash : ~hash, page.examinedRows());
    }

    private NodeOperation replaceIn(NodeOperation operation, List<PageRead> shares) {
        if (operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Recheck recheck)
            return new TransactionQuery.Read(
                    new RowsToRead.Recheck(recheck.keys(), replaceIn(recheck.pages(), shares)),
                    read.time(),
                    read.lock());
        CommitRequest commit = (CommitRequest) operation;
        return new CommitRequest(
                        commit.attempt(),
                        commit.part(),
                        commit.isLastPart(),
                        commit.tables().stream().map(part -> replaceIn(part, shares)).toList(),
                        commit.preparedShards(),
                        commit.after(),
                        commit.commitWait(),
                        commit.protocol(),
                        commit.staging())
                .with(commit.shortcuts());
    }

    private CommitRequest.TablePart replaceIn(CommitRequest.TablePart part, List<PageRead> shares) {
        if (!part.table().equals(table)) return part;
        ReadWriteSet its = part.rows();
        return new CommitRequest.TablePart(
                table,
                new ReadWriteSet(
                        its.keyReads(),
                        replaceIn(its.pageReads(), shares),
                        its.writes(),
                        its.fields()));
    }

    private List<PageRead> replaceIn(List<PageRead> pages, List<PageRead> shares) {
        return pages.stream()
                .flatMap(each -> each.equals(page) ? shares.stream() : Stream.of(each))
                .toList();
    }
}
