import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.stream.IntStream;
import org.springframework.ai.document.Document;
import org.springframework.ai.embedding.Embedding;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.embedding.EmbeddingRequest;
import org.springframework.ai.embedding.EmbeddingResponse;
import org.springframework.ai.vectorstore.SearchRequest;
import org.springframework.ai.vectorstore.pgvector.PgVectorStore;
import org.springframework.ai.vectorstore.pgvector.PgVectorStore.PgDistanceType;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/// A program of application-vectors.sh. A text is a bearing in degrees, and its embedding lies there on a circle.
public class SpringBuoys {
    private static final int DIMENSIONS = 1536;

    public static void main(String[] arguments) {
        // One connection, so that the driver prepares the searches at the server.
        try (var database = new SingleConnectionDataSource(arguments[0], "capstan", "unused", true)) {
            for (PgDistanceType distance : PgDistanceType.values()) {
                var builder =
                        PgVectorStore.builder(new JdbcTemplate(database), new Compass())
                                .vectorTableName("buoys_" + distance.name().toLowerCase(Locale.ROOT))
                                .distanceType(distance)
                                .initializeSchema(true);
                PgVectorStore store = builder.build();
                store.afterPropertiesSet();
                store.add(IntStream.range(0, 180).mapToObj(number -> buoy(number, number)).toList());
                builder.dimensions(DIMENSIONS).vectorTableValidationsEnabled(true).build().afterPropertiesSet(); // as after a restart
                use(store, distance);
            }
        }
    }

    private static void use(PgVectorStore store, PgDistanceType distance) {
        double apart = Math.toRadians(1);
        double withinOneDegree = distance == PgDistanceType.EUCLIDEAN_DISTANCE ? 1 - apart : Math.cos(apart);
        for (int i = 0; i < 12; i++) expect(store, search(), "40", "41", "39");
        expect(store, search().filterExpression("shelf == 7"), "37", "47", "27");
        expect(store, search().filterExpression("colour == 'red' && shelf in [2, 3, 4]"), "42", "44", "34");
        expect(store, search().similarityThreshold(withinOneDegree), "40", "41");
        expect(store, search().similarityThreshold(withinOneDegree).filterExpression("colour != 'red'"), "41");
        store.delete(List.of(id(41)));
        store.delete("shelf == 0");
        expect(store, search(), "39", "42", "38");
        store.add(List.of(buoy(179, 40.5)));
        expect(store, search(), "40.5", "39", "42");
    }

    private static SearchRequest.Builder search() {
        return SearchRequest.builder().query("40.3").topK(3);
    }

    private static void expect(PgVectorStore store, SearchRequest.Builder search, String... nearest) {
        List<String> found = store.similaritySearch(search.build()).stream().map(Document::getText).toList();
        if (!found.equals(List.of(nearest))) throw new AssertionError(store.getDistanceType() + ", " + search.build() + ": " + found);
    }

    private static Document buoy(int number, Number bearing) {
        return new Document(id(number), bearing.toString(), Map.of("shelf", number % 10, "colour", number % 2 == 0 ? "red" : "green"));
    }

    private static String id(int number) {
        return new UUID(0, number).toString();
    }

    private static final class Compass implements EmbeddingModel {
        @Override
        public EmbeddingResponse call(EmbeddingRequest request) {
            List<String> texts = request.getInstructions();
            return new EmbeddingResponse(IntStream.range(0, texts.size()).mapToObj(i -> new Embedding(at(texts.get(i)), i)).toList());
        }

        @Override
        public float[] embed(Document document) {
            return at(document.getText());
        }

        @Override
        public int dimensions() {
            return DIMENSIONS;
        }

        private static float[] at(String bearing) {
            double degrees = Double.parseDouble(bearing);
            float[] elements = new float[DIMENSIONS];
            for (int i = 0; i < DIMENSIONS; i++)
                elements[i] = (float) (Math.sin(Math.toRadians(degrees + 90 * (i % 2))) / Math.sqrt(DIMENSIONS / 2.0));
            return elements;
        }
    }
}
