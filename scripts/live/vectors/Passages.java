import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.FloatBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/// What the table `passages` must hold.
///
/// Embeddings are numbered by their place in the file. The first `rows` are in the table, and the last 200 are queries. Writers only
/// move embeddings between rows, together with their shelves. So the true answers stay the same, and only their ids change.
final class Passages {
    static final int DIMENSIONS = 384;
    static final int QUERIES = 200;
    static final int SHELVES = 100;

    /// For each embedding in the table, the id of its row.
    final int[] ids;

    private final FloatBuffer embeddings;
    private final Path idsFile;

    Passages(Path embeddingsFile, int rows, Path idsFile) throws IOException {
        try (var file = FileChannel.open(embeddingsFile)) {
            embeddings = file.map(FileChannel.MapMode.READ_ONLY, 0, file.size()).order(ByteOrder.LITTLE_ENDIAN).asFloatBuffer();
        }
        if (rows < 10 * SHELVES || rows > query(0)) throw new IllegalArgumentException("ROWS must be from 1000 to " + query(0));
        this.idsFile = idsFile;
        ids = IntStream.range(0, rows).toArray();
        if (Files.exists(idsFile)) ByteBuffer.wrap(Files.readAllBytes(idsFile)).asIntBuffer().get(ids);
    }

    void saveIds() throws IOException {
        var bytes = ByteBuffer.allocate(Integer.BYTES * ids.length);
        bytes.asIntBuffer().put(ids);
        Files.write(idsFile, bytes.array());
    }

    Map<Integer, Integer> embeddingsById() {
        Map<Integer, Integer> byId = new HashMap<>();
        for (int embedding = 0; embedding < ids.length; embedding++) byId.put(ids[embedding], embedding);
        return byId;
    }

    int query(int number) {
        return embeddings.limit() / DIMENSIONS - QUERIES + number;
    }

    /// The file is shuffled, so a shelf says nothing about a text.
    static int shelf(int embedding) {
        return embedding % SHELVES;
    }

    float[] elements(int embedding) {
        float[] elements = new float[DIMENSIONS];
        embeddings.get(embedding * DIMENSIONS, elements);
        return elements;
    }

    String text(int embedding) {
        return Arrays.toString(elements(embedding));
    }

    /// The cosine distance.
    double distance(float[] query, int embedding) {
        float[] other = elements(embedding);
        double product = 0, querySquares = 0, otherSquares = 0;
        for (int i = 0; i < DIMENSIONS; i++) {
            product += query[i] * other[i];
            querySquares += query[i] * query[i];
            otherSquares += other[i] * other[i];
        }
        return 1 - product / Math.sqrt(querySquares * otherSquares);
    }
}
