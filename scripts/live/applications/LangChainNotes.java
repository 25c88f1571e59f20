import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.langchain4j.store.embedding.pgvector.PgVectorEmbeddingStore;
import java.util.List;
import java.util.stream.IntStream;

/// A program of application-vectors.sh. Its embeddings lie on a circle, one degree apart.
public class LangChainNotes {
    private static final int DIMENSIONS = 1536;

    public static void main(String[] arguments) {
        var store =
                PgVectorEmbeddingStore.builder()
                        .host(arguments[0])
                        .port(Integer.valueOf(arguments[1]))
                        .database(arguments[2])
                        .user("capstan")
                        .password("unused")
                        .table("notes")
                        .dimension(DIMENSIONS)
                        .useIndex(true)
                        .indexListSize(100)
                        .build();
        List<String> ids =
                store.addAll(
                        IntStream.range(0, 180).mapToObj(LangChainNotes::at).toList(),
                        IntStream.range(0, 180).mapToObj(LangChainNotes::note).toList());
        expect(store, null, "40", "41", "39");
        expect(store, metadataKey("shelf").isEqualTo(7), "37", "47", "27");
        store.remove(ids.get(41));
        store.removeAll(metadataKey("shelf").isEqualTo(0));
        expect(store, null, "39", "42", "38");
    }

    private static void expect(PgVectorEmbeddingStore store, Filter filter, String... nearest) {
        var request =
                EmbeddingSearchRequest.builder()
                        .queryEmbedding(at(40.3))
                        .filter(filter)
                        .maxResults(nearest.length)
                        .build();
        List<String> found =
                store.search(request).matches().stream()
                        .map(match -> match.embedded().text())
                        .toList();
        if (!found.equals(List.of(nearest))) throw new AssertionError("found " + found);
    }

    private static TextSegment note(int number) {
        return TextSegment.from(Integer.toString(number), new Metadata().put("shelf", number % 10));
    }

    private static Embedding at(double degrees) {
        float[] elements = new float[DIMENSIONS];
        for (int i = 0; i < DIMENSIONS; i++)
            elements[i] = (float) Math.sin(Math.toRadians(degrees + 90 * (i % 2)));
        return Embedding.from(elements);
    }
}
