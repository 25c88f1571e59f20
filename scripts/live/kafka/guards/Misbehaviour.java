import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;

/// Each bad client gets an error or a close, and after each a producer is still served. Argument: one node's address.
String address;
KafkaProducer<byte[], byte[]> witness;

void main(String[] arguments) throws Exception {
    address = arguments[0];
    var clients = new Clients(address);
    clients.create("guarded", 1);
    witness = clients.producer();
    for (int i = 0; i < 40; i++) witness.send(new ProducerRecord<>("guarded", new byte[500_000])).get();

    isClosedAfter("a negative length", ByteBuffer.allocate(4).putInt(-5).array());
    isClosedAfter("a length of 2 GiB", ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).array());
    isClosedAfter("a request of HTTP", "GET / HTTP/1.1\r\n\r\n".getBytes());
    isClosedAfter("an unknown call", frame(9_999, 0, ByteBuffer.allocate(0)));
    isClosedAfter("a list of two billion topics", frame(3, 1, ByteBuffer.allocate(4).putInt(Integer.MAX_VALUE).flip()));
    ByteBuffer emptyTopics = ByteBuffer.allocate(15 << 20).putShort((short) -1).putShort((short) 1).putInt(1).putInt(2_000_000);
    isClosedAfter("two million empty topics", frame(0, 3, emptyTopics.clear()));
    sendDamagedFrames();
    for (String codec : List.of("gzip", "snappy", "lz4", "zstd")) sendBomb(codec);
    stopReading();
    witness.close();
}

void isServed(String after) throws Exception {
    witness.send(new ProducerRecord<>("guarded", new byte[1])).get(30, TimeUnit.SECONDS);
    IO.println("served after " + after);
}

Socket connect() throws IOException {
    var socket = new Socket(address.split(":")[0], Integer.parseInt(address.split(":")[1]));
    socket.setSoTimeout(90_000);
    return socket;
}

byte[] frame(int key, int version, ByteBuffer body) {
    return ByteBuffer.allocate(14 + body.remaining()).putInt(10 + body.remaining()).putShort((short) key).putShort((short) version).putInt(1).putShort((short) -1).put(body).array();
}

byte[] frame(ApiMessage request, int version) {
    return frame(request.apiKey(), version, MessageUtil.toByteBufferAccessor(request, (short) version).buffer());
}

/// Gives how many bytes came before the close.
long awaitClose(Socket socket) throws IOException {
    long bytes = 0;
    byte[] chunk = new byte[1 << 16];
    try (socket) {
        for (int count = 0; count >= 0; count = socket.getInputStream().read(chunk)) bytes += count;
    } catch (SocketTimeoutException e) {
        throw new AssertionError("the connection stays open", e);
    } catch (IOException _) {
        // A reset is a close too.
    }
    return bytes;
}

void isClosedAfter(String what, byte[] bytes) throws Exception {
    Socket socket = connect();
    socket.getOutputStream().write(bytes);
    Clients.check(awaitClose(socket) == 0, what + " was answered");
    isServed(what);
}

byte[] produce(MemoryRecords records) {
    var request = new ProduceRequestData().setAcks((short) -1);
    request.topicData().add(new ProduceRequestData.TopicProduceData().setName("guarded").setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
    return frame(request, 8);
}

byte[] fetch(int maxBytes) {
    var partition = new FetchRequestData.FetchPartition().setPartitionMaxBytes(maxBytes);
    return frame(new FetchRequestData().setTopics(List.of(new FetchRequestData.FetchTopic().setTopic("guarded").setPartitions(List.of(partition)))), 11);
}

MemoryRecords zeros(String codec, int records, int bytes) {
    var builder = MemoryRecords.builder(ByteBuffer.allocate(1 << 10), Compression.of(codec).build(), TimestampType.CREATE_TIME, 0);
    byte[] value = new byte[bytes];
    for (int i = 0; i < records; i++) builder.append(System.currentTimeMillis(), null, value);
    return builder.build();
}

void sendDamagedFrames() throws Exception {
    var random = new Random(1);
    for (int i = 0; i < 2_000; i++) {
        byte[] bytes = i % 2 == 0 ? produce(zeros("gzip", 2, 9)) : fetch(1);
        // Also as other calls, except for those that could delete the topic.
        if (i % 3 == 0) bytes[5] = (byte) random.nextInt(19);
        for (int changes = random.nextInt(4); changes >= 0; changes--) bytes[random.nextInt(6, bytes.length)] = (byte) random.nextInt();
        Socket socket = connect();
        socket.getOutputStream().write(bytes);
        socket.shutdownOutput();
        awaitClose(socket);
    }
    isServed("2,000 damaged frames");
}

/// Snappy and LZ4 cannot shrink so much, so their batches exceed the topic's limit instead.
void sendBomb(String codec) throws Exception {
    MemoryRecords bomb = zeros(codec, codec.equals("snappy") ? 20 : 60, 10_000_000);
    try (Socket socket = connect()) {
        socket.getOutputStream().write(produce(bomb));
        var in = new DataInputStream(socket.getInputStream());
        ByteBuffer answer = ByteBuffer.wrap(in.readNBytes(in.readInt())).position(4);
        short code = new ProduceResponseData(new ByteBufferAccessor(answer), (short) 8).responses().iterator().next().partitionResponses().getFirst().errorCode();
        Clients.check(code == Errors.MESSAGE_TOO_LARGE.code(), codec + " gives " + Errors.forCode(code));
    }
    isServed(bomb.sizeInBytes() + " bytes of " + codec + " with hundreds of megabytes");
}

/// Together they ask for 10 GB.
void stopReading() throws Exception {
    List<Socket> sockets = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
        sockets.add(connect());
        for (int each = 0; each < 100; each++) sockets.getLast().getOutputStream().write(fetch(10 << 20));
    }
    for (int i = 0; i < 6; i++) {
        Thread.sleep(5_000);
        isServed("200 consumers have not read for " + 5 * (i + 1) + " s");
    }
    for (Socket socket : sockets.subList(0, 5)) awaitClose(socket);
    for (Socket socket : sockets) socket.close();
}
