package io.capstan.sql.schema;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;

/// Reads each kind of [SchemaObject] by its tag. A tag is never used for anything else.
final class SchemaObjectCodec {
    private SchemaObjectCodec() {}

    static SchemaObject read(int tag, int oid, WireReader in) {
        return switch (tag) {
            // 20 to 34: types and collations
            case CollationDefinition.TAG -> CollationDefinition.read(oid, in);
            case ExtensionType.CITEXT_TAG, ExtensionType.TAG -> ExtensionType.read(tag, oid, in);
            case DatabaseLocale.TAG -> DatabaseLocale.read(in);
            case TableType.TAG -> TableType.read(oid, in);
            case EnumDefinition.TAG -> EnumDefinition.read(oid, in);
            case DomainDefinition.TAG -> DomainDefinition.read(oid, in);
            case CompositeDefinition.TAG -> CompositeDefinition.read(oid, in);

            // 35 to 44: routines
            case RoutineDefinition.TAG -> RoutineDefinition.read(oid, in);
            case OperatorDefinition.TAG -> OperatorDefinition.read(oid, in);

            // 45 to 49: triggers and views
            case TriggerDefinition.TAG -> TriggerDefinition.read(oid, in);

            // 50 to 54: tables
            case StatisticsObject.TAG -> StatisticsObject.read(oid, in);
            case TemporaryParts.TAG -> TemporaryParts.read(oid, in);

            // 55 to 64: privileges
            case RowPolicy.TAG -> RowPolicy.read(oid, in);
            case RowSecurity.TAG -> RowSecurity.read(oid, in);
            case AccessList.TAG -> AccessList.read(oid, in);
            case DefaultPrivileges.TAG -> DefaultPrivileges.read(oid, in);

            // 65 to 79: sessions and text search
            case SearchDictionary.TAG -> SearchDictionary.read(oid, in);
            case SearchConfiguration.TAG -> SearchConfiguration.read(oid, in);

            // 80 to 99: others
            case InstalledExtension.TAG -> InstalledExtension.read(oid, in);
            case Publication.TAG -> Publication.read(oid, in);
            case PublicationTable.TAG -> PublicationTable.read(oid, in);
            case PublicationSchema.TAG -> PublicationSchema.read(oid, in);
            case VectorCentres.TAG -> VectorCentres.read(oid, in);
            default ->
                    throw new MalformedDataException(
                            "catalog entry " + oid + " is of an unknown kind");
        };
    }
}
