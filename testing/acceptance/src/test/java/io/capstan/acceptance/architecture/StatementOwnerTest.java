package io.capstan.acceptance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Only `OpenStatement` decides when a SQL statement verifies the catalog, and which catalog and
/// roles give it its definitions and rights. A feature that did so by itself could forget a case.
final class StatementOwnerTest {
    private static final String SQL = "io.capstan.sql.";
    private static final String OWNER = "session.OpenStatement";
    private static final JavaClasses CLASSES =
            new ClassFileImporter()
                    .withImportOption(new ImportOption.DoNotIncludeTests())
                    .withImportOption(location -> !location.contains("-tests.jar"))
                    .importPackages("io.capstan.sql");

    @Test
    void onlyTheOwnerHasTheCatalogVerified() {
        assertThat(usersOf("table.transaction.CatalogVerifier", "verify.*")).containsExactly(OWNER);
        assertThat(
                        usersOf(
                                "table.transaction.(LocalChecks|SchemaChecks)",
                                "verify.*|trustsLease|confirms"))
                .containsExactly("table.transaction.CatalogVerifier");
    }

    /// The packages below `table` keep the stored catalog. The other exceptions run no statement,
    /// only choose which one to run, only word an error, or only compare with what the owner gave
    /// them.
    @Test
    void onlyTheOwnerTakesDefinitionsFromTheNode() {
        assertThat(
                        usersOf(
                                "table.transaction.Database",
                                "cachedCatalog|recentCatalog|readCatalog|newestCatalogOf"))
                .filteredOn(
                        user -> !user.matches("table.(transaction|available|cleaner|statistics).*"))
                .containsExactlyInAnyOrder(
                        OWNER,
                        "session.TodaysRights",
                        "session.AbandonedBuilds",
                        "session.VectorRebuilds",
                        "session.ConstraintCleaner",
                        "session.NodeRefresh",
                        "session.SideKeeper",
                        "tentative.SideSequences",
                        "table.write.EmptyTableLoad",
                        "session.DumpOmissions",
                        "session.StoreErrors");
        assertThat(
                        usersOf(
                                "session.(TodaysRights|SessionNames)",
                                "<init>|catalog|laterCatalog|names|pastOf|of"))
                .containsExactly(OWNER);
    }

    /// Everybody else asks the `SessionAccess` that the owner has made.
    @Test
    void onlyTheOwnerSuppliesRights() {
        assertThat(CLASSES.get(SQL + "access.RightsSource").getAllSubclasses())
                .map(StatementOwnerTest::nameOf)
                .containsExactly(OWNER);
        assertThat(usersOf("access.SessionAccess", "<init>|requireAll")).containsExactly(OWNER);
        assertThat(usersOf("access.Rights", "<init>")).allMatch(user -> user.startsWith("access."));
        assertThat(
                        usersOf(
                                "table.transaction.StoredRoles|access.AccessPolicy",
                                "recent|newest|forLogin|roles"))
                .allMatch(user -> user.startsWith("access.") || user.equals("session.NodeRefresh"));
    }

    /// The other classes that call or refer to these methods of these classes.
    private static Set<String> usersOf(String classes, String methods) {
        Set<String> users = new TreeSet<>();
        for (JavaClass user : CLASSES)
            for (JavaAccess<?> access : user.getAccessesFromSelf())
                if (access.getName().matches(methods)
                        && nameOf(access.getTargetOwner()).matches(classes)
                        && !nameOf(user).matches(classes)) users.add(nameOf(user));
        assertThat(users).as("users of %s in %s", methods, classes).isNotEmpty();
        return users;
    }

    private static String nameOf(JavaClass type) {
        return type.getName().replace(SQL, "").replaceFirst("[$].*", "");
    }
}
