package io.capstan.saga.file;

import java.io.StringReader;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeId;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/// Parses YAML into SnakeYAML's tree of nodes, which has lines and creates no objects, and explains
/// the usual mistakes.
final class YamlParser {
    /// The tag of a scalar without quotes. The library would follow YAML 1.1, in which `no` is
    /// false and `010` is eight.
    static final Tag UNQUOTED = new Tag("!unquoted");

    /// More aliases of lists and mappings are refused.
    private static final int MAX_ALIASES = 256;

    private static final Pattern SPECIAL_SPACE =
            Pattern.compile("(?m)^[ -]*(\\w+:)?[\\p{Zs}&&[^ ]]");

    private YamlParser() {}

    static Node parse(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(MAX_ALIASES);
        StreamReader reader = new StreamReader(new StringReader(text));
        try {
            Node root =
                    new Composer(new ParserImpl(reader, options), new KeepScalars(), options)
                            .getSingleNode();
            if (root != null) return root;
            throw new MalformedFileException(1, "the file is empty; a saga has a name and steps");
        } catch (MarkedYAMLException e) {
            throw explain(e, text);
        } catch (ReaderException e) {
            throw new MalformedFileException(
                    FileText.lineAt(text, Math.max(0, text.indexOf(e.getCodePoint()))),
                    "YAML does not allow the character U+%04X; remove it"
                            .formatted(e.getCodePoint()));
        } catch (YAMLException e) {
            throw new MalformedFileException(
                    reader.getLine() + 1, "invalid YAML: " + e.getMessage());
        }
    }

    private static MalformedFileException explain(MarkedYAMLException error, String text) {
        // To YAML it is a letter, so the error comes in a later line.
        Matcher special = SPECIAL_SPACE.matcher(text);
        if (special.find())
            return new MalformedFileException(
                    FileText.lineAt(text, special.start()),
                    "this line has a special space where YAML needs an ordinary one; replace it");
        Mark begun = Objects.requireNonNullElse(error.getContextMark(), error.getProblemMark());
        // The parser notices only later that a quote or a colon is missing.
        boolean noticedLater =
                String.valueOf(error.getContext()).matches(".*(quoted|simple key).*");
        int line = (noticedLater ? begun : error.getProblemMark()).getLine() + 1;
        String source = text.lines().skip(line - 1L).findFirst().orElse("");
        return new MalformedFileException(line, cause(error, source, begun.getLine() + 1, line));
    }

    private static String cause(MarkedYAMLException error, String source, int begun, int line) {
        String problem = error.getProblem();
        String context = Objects.requireNonNullElse(error.getContext(), "");
        if (source.matches(" *\t.*") || problem.contains("TAB"))
            return "this line has a tab where YAML allows only spaces; replace it";
        if (problem.contains("another document"))
            return "a second document begins here; a file has one saga";
        if (context.contains("flow") && source.matches(".*[\\[{,:] *[^\"' ]*\\$\\{.*"))
            return "between brackets or braces a reference needs quotes: \"${...}\"";
        if (problem.contains("mapping values"))
            return "a colon is not allowed here; check the indentation, or put the value in quotes";
        return "invalid YAML: "
                + problem
                + (context.isEmpty() ? "" : " " + context)
                + (begun == line ? "" : " that begins in line " + begun);
    }

    private static final class KeepScalars extends Resolver {
        @Override
        public Tag resolve(NodeId kind, String value, boolean isUnquoted) {
            return kind == NodeId.scalar && isUnquoted
                    ? UNQUOTED
                    : super.resolve(kind, value, false);
        }
    }
}
