package io.capstan.verify.fuzz;

import io.capstan.client.net.Address;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.FrameCodec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Runs [FuzzCase]s one after the other. Every case ends within a few seconds.
final class FuzzClient {
    private static final int IDLE_CONNECTIONS = 1_000;
    private static final int HTTP_IDLE_CONNECTIONS = 200;
    private static final int RETRIES = 2;
    private static final int SHORT_MILLIS = 100;
    private static final int ANSWER_MILLIS = 3_000;
    private static final long HOLD_NANOS = 2_000_000_000L;
    private static final long STEP_NANOS = 100_000_000L;

    private final Randomness random;
    private final FuzzFrames frames;

    FuzzClient(Randomness random) {
        this.random = random;
        this.frames = new FuzzFrames(random);
    }

    /// Runs one case and returns the response. Throws an [IOException] if no connection could be
    /// opened.
    String run(FuzzCase fuzzCase, Address at) throws IOException {
        if (fuzzCase == FuzzCase.TOO_LARGE) return tooLarge(at, frames.tooLarge(), RETRIES);
        if (fuzzCase == FuzzCase.MANY_IDLE) return openIdleConnections(at, IDLE_CONNECTIONS);
        if (fuzzCase == FuzzCase.HTTP_MANY_IDLE)
            return openIdleConnections(at, HTTP_IDLE_CONNECTIONS);
        try (FuzzConnection line = new FuzzConnection(at)) {
            return run(fuzzCase, line);
        }
    }

    private String run(FuzzCase fuzzCase, FuzzConnection line) throws IOException {
        return switch (fuzzCase) {
            case NOISE, HTTP_NOISE -> response(line.send(frames.randomBytes(64 << 10)), line);
            case TRUNCATED -> response(line.send(truncatedFrame()), line);
            case HALF_CLOSED -> {
                boolean taken = line.send(truncatedFrame());
                line.shutdownOutput();
                yield response(taken, line);
            }
            case LENGTH -> response(line.send(withLength()), line);
            case VERSION -> response(line.send(withVersion()), line);
            case CORRUPT -> response(line.send(frames.withRandomBytes(frames.get(), 20)), line);
            case GARBLED -> garbled(line);
            case THEN_NOISE -> {
                boolean taken = line.send(frames.get()) && line.send(frames.randomBytes(1_000));
                yield response(taken, line);
            }
            case NO_READS -> sendWithoutReading(line, frames.get());
            case HTTP_TOO_LARGE -> response(line.send(largeRequest()), line);
            case HTTP_WRONG -> response(line.send(wrongRequest()), line);
            case HTTP_SLOW -> sendSlowHeaders(line);
            case HTTP_NO_READS ->
                    sendWithoutReading(
                            line, Bytes.utf8("GET /metrics HTTP/1.1\r\nHost: x\r\n\r\n"));
            case TOO_LARGE, MANY_IDLE, HTTP_MANY_IDLE ->
                    throw new IllegalArgumentException("this case opens its own connections");
        };
    }

    private static String response(boolean taken, FuzzConnection line) {
        return line.receive(taken ? SHORT_MILLIS : 1);
    }

    private Bytes truncatedFrame() {
        Bytes frame = frames.get();
        return frame.slice(0, 1 + random.below(frame.length() - 1));
    }

    private byte[] withLength() {
        byte[] frame = frames.get().toArray();
        boolean small = random.nextBoolean();
        for (int i = 0; i < Integer.BYTES; i++)
            frame[FrameCodec.LENGTH_AT + i] = (byte) (small && i < 3 ? 0 : random.nextLong());
        return frame;
    }

    private byte[] withVersion() {
        byte[] frame = frames.get().toArray();
        frame[0] = (byte) (FrameCodec.VERSION + 1 + random.below(200));
        return frame;
    }

    private String garbled(FuzzConnection line) {
        boolean taken = true;
        for (int i = random.below(20); taken && i >= 0; i--) taken = line.send(frames.garbled());
        return response(taken, line);
    }

    /// The case that must be answered, with a refusal that names the limit. A flood of another
    /// client can push the connection out before its first byte; like any client, it then retries.
    private String tooLarge(Address at, Bytes frame, int retries) throws IOException {
        boolean taken;
        String heard;
        long waitedMillis;
        try (FuzzConnection line = new FuzzConnection(at)) {
            taken = line.send(frame);
            long sentNanos = System.nanoTime();
            heard = line.receive(taken ? ANSWER_MILLIS : 1);
            waitedMillis = (System.nanoTime() - sentNanos) / 1_000_000;
        }
        if (retries > 0 && heard.contains("silent connections are open")) {
            LockSupport.parkNanos(STEP_NANOS);
            return tooLarge(at, frame, retries - 1);
        }
        if (taken && heard.isEmpty())
            throw new IOException(
                    waitedMillis < ANSWER_MILLIS
                            ? "a request over a limit got no answer before its connection ended"
                            : "a request over a limit got no answer within "
                                    + ANSWER_MILLIS
                                    + " ms");
        if (taken && !heard.contains("the limit is"))
            throw new IOException(
                    "the refusal of a request over a limit does not name the limit: " + heard);
        return heard;
    }

    private static String sendWithoutReading(FuzzConnection line, Bytes request) {
        long end = System.nanoTime() + HOLD_NANOS;
        Bytes some = request;
        for (int i = 0; i < 6; i++) some = some.concat(some);
        boolean taken = true;
        while (taken && System.nanoTime() < end) {
            taken = line.send(some);
            LockSupport.parkNanos(STEP_NANOS / 10);
        }
        return "";
    }

    private String sendSlowHeaders(FuzzConnection line) {
        String head = "GET /status HTTP/1.1\r\nHost: x\r\nX-Slow: ";
        long end = System.nanoTime() + HOLD_NANOS;
        boolean taken = true;
        for (int i = 0; taken && i < head.length() && System.nanoTime() < end; i++) {
            taken = line.send(head.substring(i, i + 1));
            LockSupport.parkNanos(STEP_NANOS);
        }
        return response(taken, line);
    }

    private String largeRequest() {
        return switch (random.below(3)) {
            case 0 -> "GET /" + "x".repeat(10_000) + " HTTP/1.1\r\n\r\n";
            case 1 -> "GET /livez HTTP/1.1\r\nX-Large: " + "x".repeat(20_000) + "\r\n\r\n";
            default ->
                    "POST /traces/1 HTTP/1.1\r\nContent-Length: 100000\r\n\r\n"
                            + "x".repeat(100_000);
        };
    }

    private String wrongRequest() {
        String method = random.pick(List.of("GET", "POST", "DELETE", "TRACE", "X"));
        String page = random.pick(List.of("/", "/nothing", "/traces/", "/traces/%00", "/livez/x"));
        return method + " " + page + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";
    }

    private static String openIdleConnections(Address at, int size) throws IOException {
        List<FuzzConnection> load = new ArrayList<>();
        try {
            for (int i = 0; i < size; i++) load.add(new FuzzConnection(at));
            long end = System.nanoTime() + HOLD_NANOS;
            while (System.nanoTime() < end) LockSupport.parkNanos(STEP_NANOS);
            return load.getLast().receive(1);
        } finally {
            for (FuzzConnection line : load) line.close();
        }
    }
}
