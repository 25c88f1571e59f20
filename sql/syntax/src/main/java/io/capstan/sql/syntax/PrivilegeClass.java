package io.capstan.sql.syntax;

import java.util.Locale;

/// The kinds of objects that have privileges, with those that each can have.
public enum PrivilegeClass {
    TABLE('r', "arwdDxt", ""),
    COLUMN('c', "arwx", ""),
    SEQUENCE('S', "rwU", ""),
    SCHEMA('n', "UC", ""),
    DATABASE('d', "CTc", "Tc"),
    FUNCTION('f', "X", "X"),
    TYPE('T', "U", "U"),
    LANGUAGE('l', "U", "U"),
    LARGE_OBJECT('L', "rw", "");

    private final char code;
    private final int all;
    private final int ofPublic;

    PrivilegeClass(char code, String all, String ofPublic) {
        this.code = code;
        this.all = SqlPrivilege.bits(all);
        this.ofPublic = SqlPrivilege.bits(ofPublic);
    }

    /// As in `pg_default_acl`.
    public char code() {
        return code;
    }

    public int all() {
        return all;
    }

    /// What everybody has on a new object.
    public int ofPublic() {
        return ofPublic;
    }

    public String noun() {
        return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
