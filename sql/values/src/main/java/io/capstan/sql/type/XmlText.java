package io.capstan.sql.type;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.XMLReader;
import org.xml.sax.helpers.DefaultHandler;

/// Checks that text is well-formed XML, with the JDK's parser. A *document* has one root element;
/// *content* is a document, or anything that an element may contain.
///
/// Invariants
/// 1. Nothing but the text is read: external entities and document types are skipped.
/// 2. The parser's limits are set here, so no property of the JVM changes a result.
public final class XmlText {
    /// Text beyond one of these limits counts as malformed.
    private static final int MAX_DEPTH = 1_000;

    private static final int MAX_ATTRIBUTES = 10_000;
    private static final int MAX_NAME_CHARACTERS = 50_000;
    private static final int MAX_ENTITY_EXPANSIONS = 2_500;

    /// How many characters entities may stand for, beyond the length of the text.
    private static final int MAX_ADDED_CHARACTERS = 1 << 20;

    /// The parser keeps each distinct name, and buffers a whole attribute or comment.
    private static final long HEAP_PER_MARKUP = 128;

    private static final long HEAP_PER_CHARACTER = 4;

    private static final Pattern DECLARATION =
            Pattern.compile(
                    "<\\?xml"
                            + attribute("version", "1\\.\\d++")
                            + attribute("encoding", "[\\w.-]++")
                            + "?"
                            + attribute("standalone", "yes|no")
                            + "?\\s*+\\?>");

    private XmlText() {}

    private static String attribute(String name, String value) {
        return "(?:\\s++#\\s*+=\\s*+(?<#Quote>['\"])(?<#>%)\\k<#Quote>)"
                .replace("#", name)
                .replace("%", value);
    }

    /// Returns the text.
    public static String check(String text, boolean asDocument, TypeContext context) {
        String problem = problem(text, asDocument, context).orElse(null);
        if (problem == null) return text;
        throw (asDocument
                        ? new SqlException(SqlState.INVALID_XML_DOCUMENT, "invalid XML document")
                        : new SqlException(SqlState.INVALID_XML_CONTENT, "invalid XML content"))
                .withDetail(problem);
    }

    public static Optional<String> problem(String text, boolean asDocument, TypeContext context) {
        if (Values.isLarge(text))
            context.reserveValue(
                    HEAP_PER_CHARACTER * text.length()
                            + Math.min(
                                    ValueLimits.MAX_HEAP_BYTES,
                                    HEAP_PER_MARKUP
                                            * text.chars()
                                                    .filter(next -> next == '<' || next == '=')
                                                    .count()));
        Matcher declaration = DECLARATION.matcher(text);
        String body = declaration.lookingAt() ? " " + text.substring(declaration.end()) : text;
        if (asDocument)
            return problemOfDocument(body.startsWith("\ufeff") ? body.substring(1) : body, context);
        return problemOfDocument("<content>" + body + "</content>", context)
                .flatMap(problem ->
                        body.contains("<!DOCTYPE")
                                ? problemOfDocument(body, context)
                                : Optional.of(problem));
    }

    /// Clients get no declaration that says nothing, and no encoding, which need not be theirs.
    static String forClient(String text) {
        Matcher declaration = DECLARATION.matcher(text);
        if (!declaration.lookingAt()) return text;
        String version = declaration.group("version");
        String standalone = declaration.group("standalone");
        String body = text.substring(declaration.end());
        if (version.equals("1.0") && standalone == null)
            return body.startsWith("\n") ? body.substring(1) : body;
        return "<?xml version=\""
                + version
                + (standalone == null ? "" : "\" standalone=\"" + standalone)
                + "\"?>"
                + body;
    }

    private static Optional<String> problemOfDocument(String text, TypeContext context) {
        XMLReader reader = newReader(text.length() + MAX_ADDED_CHARACTERS);
        var handler =
                new DefaultHandler() {
                    @Override
                    public void startElement(
                            String uri, String localName, String name, Attributes attributes) {
                        context.checkInterrupt();
                    }
                };
        reader.setContentHandler(handler);
        reader.setErrorHandler(handler);
        try {
            reader.parse(new InputSource(new StringReader(text)));
            return Optional.empty();
        } catch (SAXException | IOException e) {
            return Optional.of(
                    (e instanceof SAXParseException at ? "line " + at.getLineNumber() + ": " : "")
                            + e.getMessage());
        }
    }

    private static XMLReader newReader(int maxEntityCharacters) {
        try {
            XMLReader reader = SAXParserFactory.newDefaultInstance().newSAXParser().getXMLReader();
            reader.setFeature("http://xml.org/sax/features/external-general-entities", false);
            reader.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
            reader.setFeature(
                    "http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            reader.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
            reader.setProperty("http://apache.org/xml/properties/locale", Locale.ROOT);
            reader.setProperty("jdk.xml.dtd.support", "allow");
            reader.setProperty("jdk.xml.maxElementDepth", MAX_DEPTH);
            reader.setProperty("jdk.xml.elementAttributeLimit", MAX_ATTRIBUTES);
            reader.setProperty("jdk.xml.maxXMLNameLimit", MAX_NAME_CHARACTERS);
            reader.setProperty("jdk.xml.entityExpansionLimit", MAX_ENTITY_EXPANSIONS);
            for (String limit :
                    List.of(
                            "totalEntitySize",
                            "maxGeneralEntitySize",
                            "maxParameterEntitySize",
                            "entityReplacement"))
                reader.setProperty("jdk.xml." + limit + "Limit", maxEntityCharacters);
            return reader;
        } catch (SAXException | ParserConfigurationException e) {
            throw new IllegalStateException("the JDK's XML parser lacks a setting", e);
        }
    }
}
