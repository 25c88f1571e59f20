package io.capstan.acceptance.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import io.capstan.core.Bytes;
import io.capstan.core.access.Roles;
import io.capstan.core.compat.ProtocolText;
import io.capstan.core.compat.ReleasedRequests;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.planted.EarlierRows;
import io.capstan.core.planted.PlantedTextSearches;
import io.capstan.core.planted.PlantedViolations;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.kernel.roles.RoleLimits;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.Writer;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/// Enforces the architecture rules in `docs/internals/architecture.md`: which module may import
/// which, and what pure code may use.
///
/// A new module needs a row in that page's code map, and an entry in [#PURE] if the simulator runs
/// it.
@Tag("slow")
class ArchitectureTest {
    private static final CodeMap CODE_MAP = CodeMap.read();

    /// Code that the simulator runs, or that must behave the same there as in production.
    private static final DescribedPredicate<JavaClass> PURE =
            resideInAnyPackage(
                            "io.capstan.core..",
                            "io.capstan.kernel..",
                            "io.capstan.placement..",
                            "io.capstan.membership..",
                            "io.capstan.overload..",
                            "io.capstan.storage..",
                            "io.capstan.replication..",
                            "io.capstan.transaction..",
                            "io.capstan.node..",
                            "io.capstan.client..",
                            "io.capstan.sql..",
                            "io.capstan.postgres..",
                            "io.capstan.json..",
                            "io.capstan.serving..",
                            "io.capstan.dynamo..",
                            "io.capstan.cql..",
                            "io.capstan.etcd..",
                            "io.capstan.lua..",
                            "io.capstan.redis..",
                            "io.capstan.zookeeper..",
                            "io.capstan.kafka..",
                            "io.capstan.gatewaysim..",
                            "io.capstan.checker..",
                            "io.capstan.recording..",
                            "io.capstan.sim..",
                            "io.capstan.verify..")
                    .and(
                            not(
                                    resideInAnyPackage(
                                            "io.capstan.client.net..",
                                            "io.capstan.serving.job..",
                                            "io.capstan.kafka.batch..",
                                            "io.capstan.sql.search.library..",
                                            "io.capstan.checker.io..",
                                            "io.capstan.sim.run..",
                                            "io.capstan.verify.live..",
                                            "io.capstan.verify.tour..",
                                            "io.capstan.verify.fuzz..")))
                    .as("pure classes");

    private static final DescribedPredicate<JavaClass> SHARED_BY_PROTOCOLS =
            resideInAnyPackage("io.capstan.replication.log..", "io.capstan.replication.merge..");

    private static JavaClasses capstan;

    @BeforeAll
    static void importClasses() {
        capstan =
                new ClassFileImporter()
                        .withImportOption(new ImportOption.DoNotIncludeTests())
                        .withImportOption(location -> !location.contains("-tests.jar"))
                        .importPackages("io.capstan");
        assertThat(capstan.size()).as("classes found").isGreaterThan(10);
    }

    @TestFactory
    Stream<DynamicTest> modulesImportOnlyWhatTheyMay() {
        return CODE_MAP.modules().stream()
                .map(module ->
                        DynamicTest.dynamicTest(
                                module,
                                () ->
                                        importRule(module, CODE_MAP.mayImport(module))
                                                .check(capstan)));
    }

    @Test
    void everyModuleHasAnImportRule() {
        var modules =
                capstan.stream()
                        .map(JavaClass::getPackageName)
                        .filter(name -> name.startsWith("io.capstan."))
                        .map(name -> name.split("\\.", 4)[2])
                        .distinct();
        assertThat(modules).containsExactlyInAnyOrderElementsOf(CODE_MAP.modules());
    }

    @Test
    void aProtocolNeverImportsAnother() {
        slices().matching("io.capstan.replication.(*)..")
                .should()
                .notDependOnEachOther()
                .ignoreDependency(DescribedPredicate.alwaysTrue(), SHARED_BY_PROTOCOLS)
                .check(capstan);
    }

    @Test
    void onlyTheRegistrationImportsAProtocol() {
        noClasses()
                .that(not(resideInAnyPackage("io.capstan.replication..", "io.capstan.sim..")))
                .and()
                .doNotHaveFullyQualifiedName("io.capstan.node.Protocols")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.capstan.replication..").and(not(SHARED_BY_PROTOCOLS)))
                .check(capstan);
    }

    @Test
    void noPackageCycles() {
        slices().matching("io.capstan.(**)")
                .should()
                .beFreeOfCycles()
                .ignoreDependency(
                        DescribedPredicate.describe(
                                "a former name that forwards to the present one",
                                ArchitectureTest::isFormerName),
                        DescribedPredicate.alwaysTrue())
                .ignoreDependency(DescribedPredicate.alwaysTrue(), resideInAPackage("..compat.."))
                .check(capstan);
    }

    /// Maven keeps the order of SQL's modules; this keeps that of the folders in them.
    @Test
    void noCyclesBetweenTheFoldersOfSql() {
        slices().matching("io.capstan.sql.(*)..").should().beFreeOfCycles().check(capstan);
    }

    private static boolean isFormerName(JavaClass type) {
        return type.isAnnotatedWith(Deprecated.class)
                || type.getEnclosingClass().filter(ArchitectureTest::isFormerName).isPresent();
    }

    @Test
    void theSimulatorUsesNoRealNetwork() {
        noClasses()
                .that()
                .resideInAPackage("io.capstan.sim..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.capstan.client.net..", "io.capstan.server..")
                .allowEmptyShould(true)
                .check(capstan);
    }

    @Test
    void whatTheSimulatorRunsOnThreadsLeavesTimeAndThreadsToIt() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.capstan.sqlstore..",
                        "io.capstan.serving.job..",
                        "io.capstan.saga.engine..",
                        "io.capstan.saga.store..",
                        "io.capstan.backup.job..",
                        "io.capstan.backup.log..",
                        "io.capstan.backup.schedule..",
                        "io.capstan.backup.cluster..")
                .and()
                .doNotHaveFullyQualifiedName("io.capstan.backup.job.Progress")
                .should()
                .callMethodWhere(
                        target(nameMatching("nanoTime|currentTimeMillis|now|sleep|parkNanos"))
                                .and(target(owner(resideInAPackage("java..")))))
                .orShould()
                .dependOnClassesThat()
                .belongToAnyOf(Thread.class, Executors.class)
                .check(capstan);
    }

    @Test
    void pureCodeUsesOnlyPlainJdkTypes() {
        classes().that(PURE).should().onlyDependOnClassesThat(ALLOWED_TYPES).check(capstan);
    }

    @Test
    void pureCodeHasNoEnvironmentAccessAndNoHashOrder() {
        classes().that(PURE).should(PurityRules.makeNoBannedCalls()).check(capstan);
    }

    @Test
    void pureCodeKeepsNoStaticState() {
        noStaticStateRule().check(capstan);
    }

    /// These modules test Capstan, and so check its messages too.
    private static final String TESTING =
            "(\\w*sim|verify|bench|checker|recording|mutation|junit)/.*";

    private static final List<String> TAKE_NO_FACT =
            List.of(
                    // These lay a text out for people, or tell whether it was shown already.
                    "cli/job/SagaJobs.view",
                    "cli/saga/SagaText.printable",
                    "cli/txn/KvTxnCommand.failed",
                    "core/policy/DirectoryOptions.cardOf",
                    "cql/error/CqlException.invalid",
                    "server/telemetry/DisplayNames.replaceIn",
                    "sql/layout/StoredTableNames.replaceIn",
                    "sql/session/RoutineNotices.isNew",
                    // These read the words of the JDK or the operating system.
                    "cli/feed/FeedCommand.print",
                    "cli/start/HeapWatchdog.isFromFullHeap",
                    "client/net/security/TlsContext.explain");

    @Test
    void onlyCompatTakesFactsFromTheTextOfAnError() throws IOException {
        assertThat(ErrorTextSearches.in(capstan, ArchitectureTest::maySearchErrors))
                .as("give the error a field; see docs/internals/compatibility.md")
                .isEmpty();
    }

    private static boolean maySearchErrors(String method) {
        return method.contains("/compat/")
                || method.matches(TESTING)
                || TAKE_NO_FACT.contains(method);
    }

    @Test
    void plantedSearchesOfErrorsAreFound() throws IOException {
        var planted = new ClassFileImporter().importClasses(PlantedTextSearches.class);
        assertThat(ErrorTextSearches.in(planted, ArchitectureTest::maySearchErrors))
                .map(finding -> finding.replaceAll("^[^.]*\\.| .*", ""))
                .containsOnly(
                        "byCall",
                        "byVariable",
                        "byRegex",
                        "byRecordPattern",
                        "byOtherMethod",
                        "byLambda");
    }

    /// A deprecated type that is public has to keep its name.
    @Test
    void whatIsNamedAfterOtherReleasesLiesInCompat() {
        ArchRule rule =
                classes()
                        .that()
                        .haveNameMatching(".*[.](Earlier|Later|Released|FirstRelease)[A-Z]\\w*")
                        .or(
                                DescribedPredicate.describe(
                                        "are deprecated and not public",
                                        (JavaClass type) ->
                                                type.isAnnotatedWith(Deprecated.class)
                                                        && !type.getModifiers()
                                                                .contains(JavaModifier.PUBLIC)))
                        .should()
                        .resideInAPackage("..compat..");
        rule.check(capstan);
        assertThat(violations(rule, new ClassFileImporter().importClasses(EarlierRows.class)))
                .contains("EarlierRows");
    }

    @Test
    void thePublicFormsAreMadeOnlyAtTheEdge() {
        noClasses()
                .that(
                        not(resideInAPackage("..compat.."))
                                .and(not(belongToAnyOf(NodeOutcome.class, Outcome.class))))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(Outcome.Refused.class)
                .check(capstan);
        noClasses()
                .that()
                .resideOutsideOfPackages("..compat..", "io.capstan.core.wire")
                .should()
                .callConstructor(AdminOperation.SagaRequest.class, Bytes.class)
                .check(capstan);
    }

    /// All others go through the methods that ask for the cluster's version.
    @Test
    void onlyBackupsWriteAReleasedFormAtEveryVersion() {
        noClasses()
                .that(
                        not(resideInAnyPackage("..compat..", "io.capstan.backup.."))
                                // It only measures the row that clients get.
                                .and(not(belongToAnyOf(RoleLimits.class))))
                .should()
                .callMethod(ReleasedRoles.class, "encode", Roles.class)
                .orShould()
                .callMethod(ReleasedRequests.class, "context", long.class)
                .check(capstan);
    }

    @Test
    void nodesAskATableProtocolForTraitsAndOptions() {
        noClasses()
                .that()
                .resideInAnyPackage(
                        "io.capstan.kernel..",
                        "io.capstan.node..",
                        "io.capstan.placement..",
                        "io.capstan.replication..",
                        "io.capstan.server..",
                        "io.capstan.storage..",
                        "io.capstan.transaction..")
                .should()
                .callMethodWhere(
                        target(
                                        nameMatching(
                                                "has|keepsPrefixes|runsPrograms|protocolOptions|protocolText"))
                                .and(target(owner(belongToAnyOf(TablePolicy.class)))))
                .because("the catalog and the replica have its TableProtocol")
                .check(capstan);
        noClasses()
                .that(
                        not(resideInAPackage("..compat.."))
                                .and(not(belongToAnyOf(TablePolicy.class))))
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(ProtocolText.class)
                .check(capstan);
    }

    /// Shows that the rules can fail: each one finds the violation that was planted for it.
    @Test
    void plantedViolationsAreFound() {
        var planted = new ClassFileImporter().importClasses(PlantedViolations.class);
        assertThat(
                        violations(
                                classes()
                                        .that(PURE)
                                        .should()
                                        .onlyDependOnClassesThat(ALLOWED_TYPES),
                                planted))
                .contains("java.nio.file.Path", "java.lang.Thread", "picocli.CommandLine");
        assertThat(
                        violations(
                                classes().that(PURE).should(PurityRules.makeNoBannedCalls()),
                                planted))
                .contains(
                        "System.nanoTime",
                        "HashMap.<init>",
                        "Set.of",
                        "Collectors.toMap",
                        "String.format",
                        "BaseStream.parallel")
                .doesNotContain("orderedThroughout");
        assertThat(violations(noStaticStateRule(), planted))
                .contains("lastSeen", "CACHE")
                .doesNotContain("LIMIT");
        assertThat(violations(importRule("core", List.of()), planted))
                .contains("io.capstan.cli.common.ExitCode");
    }

    /// Their results depend only on their input.
    private static final DescribedPredicate<JavaClass> DETERMINISTIC_LIBRARIES =
            resideInAnyPackage(
                    "tools.jackson.core..",
                    "com.ibm.icu..",
                    "org.apache.jute",
                    "org.apache.zookeeper.data",
                    "org.apache.zookeeper.proto",
                    "org.apache.kafka.common",
                    "org.apache.kafka.common.message",
                    "org.apache.kafka.common.protocol",
                    "org.apache.kafka.common.record.internal",
                    "org.apache.kafka.common.utils..",
                    "javax.xml.parsers",
                    "org.xml.sax..");

    private static final DescribedPredicate<JavaClass> ALLOWED_TYPES =
            resideInAnyPackage(
                            "io.capstan..",
                            "org.jspecify..",
                            "com.google.errorprone.annotations..",
                            "java.lang..",
                            "java.math..",
                            "java.nio",
                            "java.nio.charset..",
                            "java.security..",
                            "java.time..",
                            "java.util..",
                            "javax.crypto..")
                    .and(not(resideInAnyPackage("java.util.concurrent..", "java.util.logging..")))
                    .and(not(PurityRules.environmentTypes()))
                    .or(
                            belongToAnyOf(
                                    Normalizer.class,
                                    StringReader.class,
                                    Reader.class,
                                    IOException.class,
                                    StringWriter.class,
                                    Writer.class,
                                    ByteArrayInputStream.class,
                                    ByteArrayOutputStream.class,
                                    DataInputStream.class,
                                    OutputStream.class))
                    .or(DETERMINISTIC_LIBRARIES)
                    .or(nameMatching("org[.]apache[.]kafka[.]common[.]acl[.]AclOperation"))
                    .or(PurityRules.primitivesAndArrays())
                    .as("the JDK's plain data types, deterministic libraries and Capstan");

    private static ArchRule importRule(String module, Collection<String> mayImport) {
        var allowed = new ArrayList<>(mayImport);
        allowed.add(module);
        var packages =
                allowed.stream().map(name -> "io.capstan." + name + "..").toArray(String[]::new);
        return noClasses()
                .that()
                .resideInAPackage("io.capstan." + module + "..")
                .should()
                .dependOnClassesThat(
                        resideInAPackage("io.capstan..").and(not(resideInAnyPackage(packages))))
                .as(module + " imports nothing but " + allowed.stream().collect(joining(", ")))
                .allowEmptyShould(true);
    }

    private static ArchRule noStaticStateRule() {
        return fields().that()
                .areDeclaredInClassesThat(PURE)
                .and()
                .areStatic()
                .should()
                .beFinal()
                .andShould(PurityRules.haveNoMutableType())
                .because("two runs in one JVM must not meet")
                .allowEmptyShould(true);
    }

    private static String violations(ArchRule rule, JavaClasses classes) {
        return rule.evaluate(classes).getFailureReport().toString();
    }
}
