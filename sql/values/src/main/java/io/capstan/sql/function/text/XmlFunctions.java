package io.capstan.sql.function.text;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.XmlText;

/// The functions that check XML, and those behind XMLPARSE, XMLSERIALIZE and IS DOCUMENT.
public final class XmlFunctions {
    private XmlFunctions() {}

    public static void register(FunctionRegistry registry) {
        registry.scalar("xml_is_well_formed_content(text) bool", a -> isWellFormed(a, false));
        registry.scalar("xml_is_well_formed_document(text) bool", a -> isWellFormed(a, true));
        registry.alias("xml_is_well_formed", "xml_is_well_formed_content");
        registry.scalar("xml_is_document(xml) bool", a -> isWellFormed(a, true));
        registry.scalar(
                "xmlparse(text, text) xml",
                a -> XmlText.check(a.text(0), wantsDocument(a), a.context()));
        registry.scalar("xmlserialize(xml, text) text", XmlFunctions::serialize);
    }

    private static boolean isWellFormed(Arguments a, boolean asDocument) {
        return XmlText.problem(a.text(0), asDocument, a.context()).isEmpty();
    }

    private static boolean wantsDocument(Arguments a) {
        return a.text(1).equals("DOCUMENT");
    }

    private static String serialize(Arguments a) {
        if (wantsDocument(a) && !isWellFormed(a, true))
            throw new SqlException(SqlState.NOT_AN_XML_DOCUMENT, "not an XML document");
        return a.text(0);
    }
}
