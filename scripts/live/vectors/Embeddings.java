import static java.nio.charset.StandardCharsets.UTF_8;

import ai.onnxruntime.OrtEnvironment;
import ai.onnxruntime.OrtException;
import ai.onnxruntime.OrtSession;
import dev.langchain4j.model.embedding.onnx.AbstractInProcessEmbeddingModel;
import dev.langchain4j.model.embedding.onnx.OnnxBertBiEncoder;
import dev.langchain4j.model.embedding.onnx.PoolingMode;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.zip.ZipFile;

/// Embeds distinct sentences from the JDK's doc comments with all-MiniLM-L6-v2, for vector-index.sh: `SRC.ZIP COUNT FILE`.
///
/// The file holds 384 little-endian floats for each sentence, in an order that a fixed seed has shuffled.
public class Embeddings {
    private static final Pattern DOC_COMMENT = Pattern.compile("/\\*\\*(.*?)\\*/", Pattern.DOTALL);
    private static final Pattern BLOCK_TAG = Pattern.compile("(?<!\\{)@(?:param|throws|exception)\\s+\\S+|(?<!\\{)@\\w+|</?(?:p|li|pre)>");
    private static final Pattern MARKUP = Pattern.compile("<[^<>]*>|\\{@\\w+|[}#]|&\\w+;");
    private static final Pattern SENTENCE_END = Pattern.compile("(?<=\\.) ");

    /// Six to twenty words. The model's time grows with the length.
    private static final Pattern SENTENCE = Pattern.compile("[A-Za-z][-\\w,'\"()]*( [-\\w,'\"()]+){5,19}\\.?");

    public static void main(String[] arguments) throws IOException, OrtException {
        List<String> sentences = sentences(arguments[0]);
        int count = Integer.parseInt(arguments[1]);
        if (sentences.size() < count) throw new IllegalStateException(arguments[0] + " has only " + sentences.size() + " sentences");
        Collections.shuffle(sentences, new Random(1));
        System.out.printf("embedding %,d of %,d sentences, such as: %s%n", count, sentences.size(), sentences.getFirst());
        var model = new MiniLm();
        try (var out = new BufferedOutputStream(Files.newOutputStream(Path.of(arguments[2])))) {
            for (String sentence : sentences.subList(0, count)) {
                float[] embedding = model.embed(sentence).content().vector();
                var bytes = ByteBuffer.allocate(Float.BYTES * embedding.length).order(ByteOrder.LITTLE_ENDIAN);
                bytes.asFloatBuffer().put(embedding);
                out.write(bytes.array());
            }
        }
    }

    /// Sentences that differ only in case or punctuation count as one.
    private static List<String> sentences(String sources) throws IOException {
        var byLetters = new TreeMap<String, String>();
        try (var zip = new ZipFile(sources)) {
            for (var entry : Collections.list(zip.entries())) {
                var comments = DOC_COMMENT.matcher(new String(zip.getInputStream(entry).readAllBytes(), UTF_8));
                while (comments.find())
                    for (String sentence : sentencesOf(comments.group(1)))
                        byLetters.putIfAbsent(sentence.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", ""), sentence);
            }
        }
        return new ArrayList<>(byLetters.values());
    }

    private static List<String> sentencesOf(String comment) {
        return BLOCK_TAG
                .splitAsStream(comment.replace('*', ' '))
                .map(paragraph -> MARKUP.matcher(paragraph).replaceAll("").replaceAll("\\s+", " ").strip())
                .flatMap(SENTENCE_END::splitAsStream)
                .filter(SENTENCE.asMatchPredicate())
                .toList();
    }

    /// The artifact's own model class would use every core.
    private static final class MiniLm extends AbstractInProcessEmbeddingModel {
        private final OnnxBertBiEncoder encoder;

        MiniLm() throws IOException, OrtException {
            super(Runnable::run);
            // Otherwise the tokenizer's library asks EC2's metadata service where it runs, and reports that to its makers.
            System.setProperty("ai.djl.offline", "true");
            System.setProperty("OPT_OUT_TRACKING", "true");
            var environment = OrtEnvironment.getEnvironment();
            environment.setTelemetry(false);
            var options = new OrtSession.SessionOptions();
            options.setIntraOpNumThreads(1);
            try (var weights = ClassLoader.getSystemResourceAsStream("all-minilm-l6-v2-q.onnx");
                    var tokenizer = ClassLoader.getSystemResourceAsStream("all-minilm-l6-v2-q-tokenizer.json")) {
                OrtSession session = environment.createSession(weights.readAllBytes(), options);
                encoder = new OnnxBertBiEncoder(environment, session, tokenizer, PoolingMode.MEAN);
            }
        }

        @Override
        protected OnnxBertBiEncoder model() {
            return encoder;
        }
    }
}
