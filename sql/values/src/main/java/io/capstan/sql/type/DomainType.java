package io.capstan.sql.type;

/// A domain. Its values are those of `base`, which has the modifiers and may be a domain itself.
/// The constraints stay in the catalog; see [Domains].
public record DomainType(Identity identity, SqlType base) implements UserType {}
