package io.capstan.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Position;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.LatestWrites;
import java.util.Base64;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SessionTest {
    private static SessionToken token(Randomness random, int positions) {
        TreeMap<ShardId, ReadPosition> each = new TreeMap<>();
        while (each.size() < positions)
            each.put(
                    new ShardId(random.between(1, Long.MAX_VALUE)),
                    at(random.below(Long.MAX_VALUE), random.below(1_000)));
        return new SessionToken(new HybridTime(random.below(Long.MAX_VALUE)), each);
    }

    private static ReadPosition at(long index, long millis) {
        return ReadPosition.atIndex(index, HybridTime.ofMillis(millis));
    }

    private static SessionTokenText.ClusterToken parsed(String text) {
        return switch (SessionTokenText.parse(text)) {
            case ParseResult.Value<SessionTokenText.ClusterToken>(
                            SessionTokenText.ClusterToken token) ->
                    token;
            case ParseResult.Invalid<SessionTokenText.ClusterToken>(String message) ->
                    throw new AssertionError(message);
        };
    }

    /// A session that has written once, at log index 10 of shard 4.
    private static FakeNode writer() {
        FakeNode node = FakeNode.withThree();
        node.put();
        node.answer(node.onlySent(), FakeNode.DONE);
        return node;
    }

    @Test
    void aTokenRoundTripsThroughItsText() {
        Randomness random = new Randomness(7);
        for (int positions = 0; positions <= SessionToken.MAX_POSITIONS; positions++) {
            SessionTokenText.ClusterToken token =
                    new SessionTokenText.ClusterToken(
                            new ClusterId(random.below(99)), token(random, positions));
            String text = SessionTokenText.print(token);
            assertThat(text).matches("[A-Za-z0-9_-]+").hasSizeLessThan(SessionTokenText.MAX_CHARS);
            assertThat(parsed(text + "\n")).isEqualTo(token);
        }
    }

    @Test
    void aForgottenCausalPastStillCoversItsTimeAfterLaterAnswers() {
        ShardId lost = new ShardId(4);
        Session session = new Session();
        session.merge(afterWrite(lost, 100));
        session.forget(seen -> Session.without(seen, List.of(lost), true));
        session.merge(afterWrite(new ShardId(5), 200));
        LatestWrites expected =
                LatestWrites.allUntil(HybridTime.ofMillis(100)).merge(write(new ShardId(5), 200));
        assertThat(session.token().positions().values())
                .extracting(ReadPosition::position)
                .containsExactly(new Position.CausalPast(expected, LatestWrites.NONE));
    }

    private static LatestWrites write(ShardId shard, long millis) {
        return LatestWrites.of(shard, new ReplicaId(1), HybridTime.ofMillis(millis));
    }

    private static SessionToken afterWrite(ShardId shard, long millis) {
        LatestWrites write = write(shard, millis);
        Position past = new Position.CausalPast(write, LatestWrites.NONE);
        return SessionToken.NONE.advance(
                shard, new ReadPosition(past, write.newest()), HybridTime.ZERO);
    }

    @Test
    void everyOtherTextIsRefused() {
        Randomness random = new Randomness(8);
        String text =
                SessionTokenText.print(
                        new SessionTokenText.ClusterToken(new ClusterId(9), token(random, 3)));
        for (int cut = 0; cut < text.length(); cut++)
            assertThat(SessionTokenText.parse(text.substring(0, cut)))
                    .isInstanceOf(ParseResult.Invalid.class);
        for (int at = 0; at < text.length(); at++) {
            char other = text.charAt(at) == 'A' ? 'B' : 'A';
            String changed = text.substring(0, at) + other + text.substring(at + 1);
            assertThat(SessionTokenText.parse(changed)).isInstanceOf(ParseResult.Invalid.class);
        }
        String alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
        String allButLast = text.substring(0, text.length() - 1);
        assertThat(alphabet.chars().mapToObj(last -> allButLast + (char) last))
                .filteredOn(each -> SessionTokenText.parse(each) instanceof ParseResult.Value<?>)
                .containsExactly(text);
        for (String junk :
                new String[] {"", "no token", "ü", text + "AA", text + "=", "A".repeat(9_999)})
            assertThat(SessionTokenText.parse(junk)).isInstanceOf(ParseResult.Invalid.class);
    }

    @Test
    void anAlteredTokenIsReportedAsDamaged() {
        String text = writer().session.exportSession();
        char other = text.charAt(20) == 'A' ? 'B' : 'A';
        assertThat(SessionTokenText.parse(text.substring(0, 20) + other + text.substring(21)))
                .isInstanceOfSatisfying(
                        ParseResult.Invalid.class,
                        mistake -> assertThat(mistake.message()).contains("is damaged"));
    }

    @Test
    void aTokenOfAnotherVersionIsReportedAsSuch() {
        byte[] bytes = Base64.getUrlDecoder().decode(writer().session.exportSession());
        bytes[0] = 2;
        assertThat(
                        SessionTokenText.parse(
                                Base64.getUrlEncoder().withoutPadding().encodeToString(bytes)))
                .isInstanceOfSatisfying(
                        ParseResult.Invalid.class,
                        mistake -> assertThat(mistake.message()).contains("another version"));
    }

    @Test
    void anImportedTokenIsSentWithTheNextRequest() {
        FakeNode reader = writer();
        FakeNode writer = writer();
        writer.put();
        writer.answer(
                writer.onlySent(),
                new Outcome.Done(
                        Result.WRITTEN, new ShardId(6), at(31, 8), HybridTime.ofMillis(8)));
        assertThat(reader.session.importSession(parsed(writer.session.exportSession()))).isEmpty();
        reader.submit(Requests.get(FakeNode.KEY));
        SessionToken asked = reader.onlySent().request().token();
        assertThat(asked.positions())
                .containsEntry(new ShardId(4), at(10, 5))
                .containsEntry(new ShardId(6), at(31, 8));
        assertThat(asked.seen()).isEqualTo(HybridTime.ofMillis(8));
    }

    @Test
    void importingNeverMovesTheSessionBack() {
        FakeNode reader = writer();
        SessionToken before = reader.session.session().token();
        TreeMap<ShardId, ReadPosition> older = new TreeMap<>();
        older.put(new ShardId(4), at(3, 1));
        SessionToken old = new SessionToken(HybridTime.ofMillis(1), older);
        assertThat(
                        reader.session.importSession(
                                new SessionTokenText.ClusterToken(FakeNode.CLUSTER, old)))
                .isEmpty();
        assertThat(reader.session.session().token()).isEqualTo(before);
    }

    @Test
    void aTokenOfAnotherClusterOrFromTheFutureIsRefused() {
        FakeNode reader = writer();
        String before = reader.session.exportSession();
        SessionToken real = reader.session.session().token();
        SessionToken late = real.advance(new ShardId(4), at(11, 1), HybridTime.ofMillis(60_000));
        for (SessionTokenText.ClusterToken forged :
                new SessionTokenText.ClusterToken[] {
                    new SessionTokenText.ClusterToken(
                            new ClusterId(1), real.advance(new ShardId(4), at(99, 1), real.seen())),
                    new SessionTokenText.ClusterToken(FakeNode.CLUSTER, late)
                }) {
            assertThat(reader.session.importSession(forged))
                    .hasValueSatisfying(
                            refused -> assertThat(refused.code()).isEqualTo(ErrorCode.MALFORMED));
            assertThat(reader.session.exportSession()).isEqualTo(before);
        }
    }

    @Test
    void aNewSessionHasAnEmptyToken() {
        FakeNode fresh = FakeNode.withThree();
        SessionTokenText.ClusterToken nothing = parsed(fresh.session.exportSession());
        assertThat(nothing.token()).isEqualTo(SessionToken.NONE);
        assertThat(writer().session.importSession(nothing)).isEmpty();
    }

    /// Sessions write to random shards, more than a token can name, and exchange their tokens. Each
    /// session's token covers everything it has written or imported.
    @Test
    void aTokenCoversAllReadsWritesAndImports() {
        Randomness random = new Randomness(11);
        List<FakeNode> sessions = List.of(writer(), writer(), writer());
        long millis = 10;
        for (int step = 0; step < 2_000; step++) {
            FakeNode one = sessions.get(random.below(3));
            SessionToken before = one.session.session().token();
            SessionToken taken;
            if (random.below(4) == 0) {
                SessionTokenText.ClusterToken token =
                        parsed(sessions.get(random.below(3)).session.exportSession());
                assertThat(one.session.importSession(token)).isEmpty();
                taken = token.token();
            } else {
                ShardId shard = new ShardId(random.between(1, 100));
                HybridTime stamp = HybridTime.ofMillis(millis++);
                one.put();
                one.answer(one.onlySent(), done(shard, step + 1, stamp));
                taken =
                        SessionToken.NONE.advance(
                                shard, ReadPosition.atIndex(step + 1, stamp), stamp);
            }
            SessionToken after = one.session.session().token();
            covers(after, before);
            covers(after, taken);
        }
    }

    /// Compares each position, or the time if a shard is not named.
    private static void covers(SessionToken token, SessionToken seen) {
        assertThat(token.seen()).isGreaterThanOrEqualTo(seen.seen());
        seen.positions()
                .forEach((shard, index) ->
                        assertThat(position(token, shard))
                                .isGreaterThanOrEqualTo(index.position().index()));
    }

    /// For a shard that is no longer named, only the time counts.
    private static long position(SessionToken token, ShardId shard) {
        ReadPosition reached = token.positions().get(shard);
        return reached == null ? Long.MAX_VALUE : reached.position().index();
    }

    private static NodeOutcome done(ShardId shard, long index, HybridTime stamp) {
        return new Outcome.Done(Result.WRITTEN, shard, ReadPosition.atIndex(index, stamp), stamp);
    }

    @Test
    void aTokenNamesShardsUpToItsBoundAndTheTimeCoversTheRest() {
        FakeNode reader = writer();
        for (int shard = 100; shard < 100 + 2 * SessionToken.MAX_POSITIONS; shard++) {
            SessionToken one =
                    SessionToken.NONE.advance(
                            new ShardId(shard), at(5, shard), HybridTime.ofMillis(shard));
            assertThat(
                            reader.session.importSession(
                                    new SessionTokenText.ClusterToken(FakeNode.CLUSTER, one)))
                    .isEmpty();
        }
        SessionToken all = reader.session.session().token();
        assertThat(all.positions()).hasSize(SessionToken.MAX_POSITIONS);
        assertThat(all.seen()).isEqualTo(HybridTime.ofMillis(227));
        assertThat(Bytes.utf8(reader.session.exportSession()).length())
                .isLessThan(SessionTokenText.MAX_CHARS);
    }

    /// Nobody can tell which shards are missing then; the time covers them all.
    @Test
    void aScanThatMayNotHaveNamedAllItsShardsIsCoveredByTheTime() {
        FakeNode dialogue = FakeNode.withThree();
        dialogue.read(ReadOptions.DEFAULT);
        TreeMap<ShardId, ReadPosition> earlier = new TreeMap<>();
        for (int shard = 1; shard <= SessionToken.MAX_POSITIONS; shard++)
            earlier.put(new ShardId(shard), at(20, 1));
        dialogue.answer(
                dialogue.onlySent(),
                new Outcome.Done(
                        new Result.Rows(List.of(), Bytes.EMPTY, earlier),
                        new ShardId(100),
                        at(40, 1),
                        HybridTime.ZERO));
        assertThat(dialogue.session.session().token().dropped())
                .isEqualTo(HybridTime.ofMillis(dialogue.now / 1_000_000));
    }

    /// A scan reads several shards. A row that was missing in one of them because it was deleted
    /// must not reappear.
    @Test
    void aScanAddsThePositionOfEveryShardToTheToken() {
        FakeNode node = FakeNode.withThree();
        node.read(ReadOptions.DEFAULT);
        TreeMap<ShardId, ReadPosition> passed = new TreeMap<>();
        passed.put(new ShardId(2), at(20, 1));
        passed.put(new ShardId(3), at(30, 1));
        NodeOutcome scanned =
                new Outcome.Done(
                        new Result.Rows(List.of(), Bytes.EMPTY, passed),
                        new ShardId(4),
                        at(40, 1),
                        HybridTime.ZERO);
        node.answer(node.onlySent(), scanned);
        passed.put(new ShardId(4), at(40, 1));
        assertThat(node.session.session().token().positions()).isEqualTo(passed);
    }
}
