package io.capstan.sql.parser;

import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TypeDdl;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// CREATE TYPE and ALTER TYPE, for enums and composite types.
final class UserTypeGrammar {
    private UserTypeGrammar() {}

    static Statement create(Tokens in) {
        in.expect("type");
        QualifiedName name = NameGrammar.qualified(in);
        if (in.at("(") || in.atStatementEnd()) throw in.unsupported("CREATE TYPE for a base type");
        in.expect("as");
        in.refuse("range", "CREATE TYPE AS RANGE");
        return in.accept("enum")
                ? new TypeDdl.CreateEnum(name, possiblyEmptyList(in, UserTypeGrammar::label))
                : new TypeDdl.CreateComposite(
                        name, possiblyEmptyList(in, _ -> attribute(in, NameGrammar.name(in))));
    }

    /// After the type's name.
    static Statement alter(Tokens in, QualifiedName name) {
        if (in.accept("add", "value")) return addLabel(in, name);
        if (in.accept("rename", "value")) {
            String label = label(in);
            in.expect("to");
            return new TypeDdl.RenameLabel(name, label, label(in));
        }
        if (in.acceptPhrase("rename", "attribute")) {
            String attribute = NameGrammar.name(in);
            in.expect("to");
            return new TypeDdl.AlterComposite(
                    name,
                    List.of(new TypeDdl.RenameAttribute(attribute, NameGrammar.name(in))),
                    ObjectGrammar.cascade(in));
        }
        in.refuse("set", "ALTER TYPE SET for a base type");
        List<TypeDdl.AttributeChange> changes = new ArrayList<>();
        boolean cascade = true;
        do {
            in.add(changes, attributeChange(in));
            cascade &= ObjectGrammar.cascade(in);
        } while (in.accept(","));
        return new TypeDdl.AlterComposite(name, List.copyOf(changes), cascade);
    }

    private static Statement addLabel(Tokens in, QualifiedName name) {
        boolean ifNotExists = in.acceptPhrase("if", "not", "exists");
        String label = label(in);
        boolean before = in.at("before");
        return new TypeDdl.AddLabel(
                name,
                label,
                ifNotExists,
                in.acceptAny("before", "after") ? label(in) : null,
                before);
    }

    private static TypeDdl.AttributeChange attributeChange(Tokens in) {
        String verb = in.expectAny("add", "drop", "alter");
        in.expect("attribute");
        boolean ifExists = verb.equals("drop") && ObjectGrammar.ifExists(in);
        String name = NameGrammar.name(in);
        if (verb.equals("drop")) return new TypeDdl.DropAttribute(name, ifExists);
        if (verb.equals("add")) return new TypeDdl.AddAttribute(attribute(in, name));
        in.acceptPhrase("set", "data");
        in.expect("type");
        return new TypeDdl.SetAttributeType(attribute(in, name));
    }

    static TypeDdl.Attribute attribute(Tokens in, String name) {
        return new TypeDdl.Attribute(
                name,
                TypeGrammar.type(in),
                in.accept("collate") ? NameGrammar.qualified(in) : null);
    }

    private static String label(Tokens in) {
        return in.nextIf(in.at(Token.Kind.STRING)).value();
    }

    private static <T> List<T> possiblyEmptyList(Tokens in, Function<Tokens, T> item) {
        return in.accept("(", ")") ? List.of() : in.parenthesizedList(item);
    }
}
