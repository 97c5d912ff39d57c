package laconic;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.conditions.ArchConditions.beRecords;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noFields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks the layering of the packages and the determinism of the core on the compiled production classes. */
class ArchitectureTest {
    private static final JavaClasses MAIN = new ClassFileImporter()
            .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
            .importPackages("laconic");

    /** Each package uses only those before it. */
    private static final List<String> PACKAGES = List.of(
            "math",
            "compress",
            "objective",
            "replica",
            "method",
            "node",
            "compat",
            "process",
            "store",
            "script",
            "experiment",
            "report",
            "network",
            "actor",
            "simulator",
            "job",
            "research",
            "command");

    private static final String[] CORE = {"node", "method", "objective", "replica", "compress", "math"};

    /** Where a result is a function of the inputs alone, bit-equal on every JDK and in every run. */
    private static final String[] DETERMINISTIC = packages(with(CORE, "simulator", "job.election"));

    /** The state machines of a job. */
    private static final String[] JOB = {"laconic.job", "laconic.job.election"};

    /** The parts of {@code script} that only decide. */
    private static final String[] LOOPS =
            packages("script.choice", "script.deal", "script.hub", "script.message", "script.worker");

    /** Functions of {@link Math} whose last bits may differ between JDKs and processors; use {@link StrictMath}. */
    private static final Set<String> INEXACT_MATH = Set.of(
            "sin cos tan asin acos atan atan2 sinh cosh tanh exp expm1 log log10 log1p pow cbrt hypot fma".split(" "));

    /** Clocks and sources of randomness without a seed, as owner.name/parameters. */
    private static final Set<String> UNREPEATABLE = Set.of(
            "java.lang.System.nanoTime/0",
            "java.lang.System.currentTimeMillis/0",
            "java.lang.System.identityHashCode/1",
            "java.lang.Math.random/0",
            "java.lang.StrictMath.random/0",
            "java.util.Date.<init>/0",
            "java.util.Random.<init>/0",
            "java.util.SplittableRandom.<init>/0",
            "java.util.UUID.randomUUID/0",
            "java.util.Collections.shuffle/1",
            "java.util.random.RandomGenerator.getDefault/0",
            "java.util.random.RandomGenerator.of/1",
            "java.util.random.RandomGeneratorFactory.create/0");

    /** A class loads such a script by its bare name. Only slow commands do that, so no quick test would miss a script after a move. */
    @Test
    void scriptsLieInThePackageOfTheirClass() throws IOException {
        Path resources = Path.of("src", "main", "resources");
        try (Stream<Path> files = Files.walk(resources.resolve("laconic"))) {
            assertThat(files.filter(each -> each.toString().endsWith(".py")))
                    .isNotEmpty()
                    .allSatisfy(script -> assertThat(
                                    Path.of("src", "main", "java").resolve(resources.relativize(script.getParent())))
                            .isDirectoryContaining("glob:**.java"));
        }
    }

    @Test
    void packagesUseOnlyThoseBefore() {
        inOrder(PACKAGES)
                .layer("library")
                .definedBy("laconic")
                .whereLayer("library")
                .mayNotBeAccessedByAnyLayer()
                .ensureAllClassesAreContainedInArchitecture()
                .check(MAIN);
    }

    /** All other code decides by types. */
    @Test
    void onlyDecodersAndReadersOfFilesKnowEarlierFormats() {
        String decoders = "ReportFrames";
        String readers = "RunRecord|EarlierChoice|ScriptRecord|Run|ExperimentFile|RunFolder";
        noClasses()
                .that()
                .resideOutsideOfPackages(packages("compat"))
                .and()
                .haveNameNotMatching(".*\\.(" + decoders + "|" + readers + ")(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages("compat"))
                .check(MAIN);
    }

    @Test
    void problemsKnowOnlyMath() {
        usesNone(packages("objective", "method.topology"), "compress", "replica");
        usesNone(packages("replica"), "objective");
    }

    @Test
    void simulatorAndActorsDoNotKnowEachOther() {
        usesNone(packages("simulator"), "actor", "network", "store", "process");
    }

    @Test
    void loopsAndTheirHubKnowOnlyTheCore() {
        usesNone(LOOPS, "script.process", "script.channel", "script.vector", "store", "process");
    }

    @Test
    void serverAndGossipShareTheSeamOnly() {
        layeredArchitecture()
                .consideringOnlyDependenciesInLayers()
                .layer("seam")
                .definedBy("laconic.node", "laconic.node.event", "laconic.node.evaluation")
                .layer("server")
                .definedBy("laconic.node.server..")
                .layer("gossip")
                .definedBy("laconic.node.gossip..")
                .layer("slice")
                .definedBy("laconic.node.slice..")
                .whereLayer("slice")
                .mayOnlyAccessLayers("seam", "server")
                .whereLayer("seam")
                .mayNotAccessAnyLayer()
                .whereLayer("server")
                .mayOnlyAccessLayers("seam")
                .whereLayer("gossip")
                .mayOnlyAccessLayers("seam")
                .check(MAIN);
    }

    /** Who reads a command that trains needs nothing of the laboratory, and the laboratory no command. */
    @Test
    void onlyItsOwnCommandsKnowTheLaboratory() {
        noClasses()
                .that()
                .resideOutsideOfPackages(packages("research.bench", "research.claims"))
                .and()
                .haveNameNotMatching("laconic\\.command\\.(Reproduce|Bench|List)Command(\\$.*)?")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages("research.bench", "research.claims"))
                .check(MAIN);
    }

    @Test
    void packagesOfActorsUseOnlyThoseBefore() {
        inOrder(List.of(
                        "actor.protocol",
                        "actor.rules",
                        "actor.wire",
                        "actor.host",
                        "actor.client",
                        "actor.web",
                        "actor.member"))
                .check(MAIN);
    }

    @Test
    void packagesOfTheNetworkUseOnlyThoseBefore() {
        inOrder(List.of(
                        "network.frame",
                        "network.tls",
                        "network.socket",
                        "network.auth",
                        "network.connection",
                        "network.call",
                        "network.link",
                        "network.routing",
                        "network.election"))
                .check(MAIN);
    }

    @Test
    void akkaStaysWithTheActors() {
        onlyIn(List.of("actor", "job.actor", "network.tls"), "akka..", "scala..");
        noClasses()
                .that()
                .resideInAPackage("laconic.actor.rules..")
                .should()
                .dependOnClassesThat(resideInAnyPackage("akka..", "scala.."))
                .check(MAIN);
    }

    @Test
    void oneClassOpensThePrivatePartsOfAkka() {
        Set<String> openers = Set.of("setAccessible", "trySetAccessible", "privateLookupIn");
        noClasses()
                .that()
                .haveNameNotMatching("laconic\\.actor\\.wire\\.AkkaInternals(\\$.*)?")
                .should()
                .accessTargetWhere(describe(
                        "a way to a private member",
                        access -> openers.contains(access.getTarget().getName())))
                .orShould()
                .dependOnClassesThat()
                .haveNameMatching(
                        "akka\\..*\\.(ActorCell|RemoteActorRefProvider|ArteryTcpTransport|DefaultFailureDetectorRegistry)")
                .check(MAIN);
    }

    @Test
    void nettyStaysInTheNetwork() {
        onlyIn(List.of("network", "actor.wire"), "io.netty..");
    }

    @Test
    void jacksonStaysWhereJsonIsSpoken() {
        onlyIn(
                List.of("actor", "command", "job", "report", "script.process", "script.channel", "research.advise"),
                "com.fasterxml.jackson..");
    }

    @Test
    void hoconIsReadByTheExperimentAndTheHost() {
        onlyIn(
                List.of("experiment", "actor", "network.tls", "research", "command", "job", "process"),
                "com.typesafe.config..");
    }

    @Test
    void metersAreBoundInMetrics() {
        onlyIn(List.of("report.metrics", "command"), "io.micrometer..", "io.prometheus..");
    }

    @Test
    void ojAlgoServesSetUpOnly() {
        onlyIn(List.of("method.topology", "objective", "experiment"), "org.ojalgo..");
    }

    /** Only the threads of the passes are there, on which no result depends. */
    @Test
    void coreAndSimulatorHaveNoThreadsClocksFilesSocketsOrLogs() {
        noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .and()
                .haveNameNotMatching("laconic\\.math\\.PassThreads(\\$.*)?")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                                "java.util.concurrent..",
                                "java.time..",
                                "java.io..",
                                "java.nio.file..",
                                "java.net..",
                                "org.slf4j..")
                        .or(type(Thread.class)))
                .allowEmptyShould(true)
                .check(MAIN);
    }

    /** A future may carry a result there. It must not start a thread, or have a time-out. */
    @Test
    void loopsAndTheirHubDecideWithoutClocksAndThreads() {
        String owners =
                "(java\\.(time|io|net|nio\\.file|nio\\.channels)|org\\.slf4j)\\..*|java\\.lang\\.(Thread|Process).*|java\\.util\\.Timer.*"
                        + "|java\\.util\\.concurrent\\.(?!CompletableFuture$|ConcurrentLinkedQueue$).*";
        Predicate<AccessTarget> forbidden = target -> UNREPEATABLE.contains(id(target))
                || target.getOwner().getName().matches(owners)
                || target.getName().matches(".*(Async|Timeout|Executor)|parallel.*|wait");
        noClasses()
                .that()
                .resideInAnyPackage(LOOPS)
                .should()
                .accessTargetWhere(describe("a clock or a thread", access -> forbidden.test(access.getTarget())))
                .check(MAIN);
    }

    /** The simulator runs these classes. A future may carry a result there, but nobody may wait for one. */
    @Test
    void theJobsStateMachinesHaveNoThreadsClocksLocksFilesOrSockets() {
        String owners = "(java\\.(io|net|nio)|javax\\.net|org\\.slf4j|akka)\\..*|java\\.time\\.(?!Duration$).*"
                + "|java\\.lang\\.(Thread|Process|Runtime$|System).*|java\\.util\\.Timer.*"
                + "|java\\.util\\.concurrent\\.(?!CompletableFuture$|CompletionException$).*"
                + "|laconic\\.(network|script\\.(process|channel|vector)|store(?!\\.RunRecord\\$State$)|actor(?!\\.rules\\.))\\..*";
        Predicate<AccessTarget> forbidden = target -> UNREPEATABLE.contains(id(target))
                || target.getOwner().getName().matches(owners)
                || target.getName().matches(".*(Async|Timeout|Executor)|parallel.*|wait|notify.*|current")
                || target.getOwner().isEquivalentTo(CompletableFuture.class)
                        && target.getName().matches("join|get");
        noClasses()
                .that()
                .resideInAnyPackage(JOB)
                .should()
                .accessTargetWhere(describe(
                        "a thread, a clock, a lock, a file or a socket", access -> forbidden.test(access.getTarget())))
                .check(MAIN);
        noMethods()
                .that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage(JOB)
                .should()
                .haveModifier(JavaModifier.SYNCHRONIZED)
                .check(MAIN);
        noFields()
                .that()
                .areDeclaredInClassesThat()
                .resideInAnyPackage(JOB)
                .should()
                .haveModifier(JavaModifier.VOLATILE)
                .check(MAIN);
    }

    /** ArchUnit does not see a synchronized block. */
    @Test
    void theJobsStateMachinesHaveNoSynchronizedBlocks() throws IOException {
        for (String each : JOB) {
            try (Stream<Path> files = Files.list(Path.of("src/main/java", each.split("\\.")))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(file).content().doesNotContain("synchronized");
                }
            }
        }
    }

    @Test
    void theJobsStateMachinesKnowNoneOfTheirHostsAndPorts() {
        noClasses()
                .that()
                .resideInAnyPackage(JOB)
                .should()
                .dependOnClassesThat(resideInAnyPackage(packages("job")).and(not(resideInAnyPackage(JOB))))
                .check(MAIN);
    }

    @Test
    void coreAndSimulatorCallNoClockAndNoUnseededRandomness() {
        deterministicCodeDoesNotCall(
                "a clock or randomness without a seed", target -> UNREPEATABLE.contains(id(target)));
    }

    @Test
    void coreAndSimulatorCallOnlyExactMath() {
        deterministicCodeDoesNotCall(
                "an inexact function of Math (StrictMath has it)",
                target -> target.getOwner().isEquivalentTo(Math.class) && INEXACT_MATH.contains(target.getName()));
    }

    @Test
    void methodsDoNotKnowEachOther() {
        classes()
                .that()
                .resideInAPackage("laconic.method..")
                .should(new ArchCondition<>("not depend on another method") {
                    @Override
                    public void check(JavaClass origin, ConditionEvents events) {
                        for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
                            JavaClass target =
                                    topLevel(dependency.getTargetClass().getBaseComponentType());
                            if (isMethod(target) && !target.equals(topLevel(origin))) {
                                events.add(SimpleConditionEvent.violated(dependency, dependency.getDescription()));
                            }
                        }
                    }
                })
                .allowEmptyShould(true)
                .check(MAIN);
    }

    @Test
    void packagesAreFreeOfCycles() {
        slices().matching("laconic.(**)")
                .should()
                .beFreeOfCycles()
                .allowEmptyShould(true)
                .check(MAIN);
    }

    @Test
    void messagesAreRecords() {
        classes()
                .that(describe("are a message", ArchitectureTest::isMessage))
                .should(beRecords())
                .allowEmptyShould(true)
                .check(MAIN);
    }

    private static LayeredArchitecture inOrder(List<String> parts) {
        LayeredArchitecture layers = layeredArchitecture().consideringOnlyDependenciesInLayers();
        for (String part : parts) {
            layers = layers.layer(part).definedBy(packages(part));
        }
        for (int k = 0; k < parts.size(); k++) {
            String[] before = parts.subList(0, k).toArray(String[]::new);
            layers = k == 0
                    ? layers.whereLayer(parts.get(k)).mayNotAccessAnyLayer()
                    : layers.whereLayer(parts.get(k)).mayOnlyAccessLayers(before);
        }
        return layers;
    }

    private static void usesNone(String[] users, String... layers) {
        noClasses()
                .that()
                .resideInAnyPackage(users)
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(packages(layers))
                .check(MAIN);
    }

    private static void onlyIn(List<String> layers, String... libraries) {
        noClasses()
                .that()
                .resideOutsideOfPackages(packages(layers.toArray(String[]::new)))
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage(libraries)
                .allowEmptyShould(true)
                .check(MAIN);
    }

    private static void deterministicCodeDoesNotCall(String what, Predicate<AccessTarget> forbidden) {
        noClasses()
                .that()
                .resideInAnyPackage(DETERMINISTIC)
                .should()
                .accessTargetWhere(describe(what, access -> forbidden.test(access.getTarget())))
                .allowEmptyShould(true)
                .check(MAIN);
    }

    private static String id(AccessTarget target) {
        return target instanceof CodeUnitAccessTarget code
                ? code.getOwner().getName() + "." + code.getName() + "/"
                        + code.getRawParameterTypes().size()
                : target.getFullName();
    }

    /** A paper's file: a class or record, not an interface, that implements an interface of the package. */
    private static boolean isMethod(JavaClass topLevel) {
        return topLevel.getPackageName().startsWith("laconic.method")
                && !topLevel.isInterface()
                && topLevel.isAssignableTo(laconic.method.Method.class);
    }

    private static boolean isMessage(JavaClass candidate) {
        return !candidate.isInterface()
                && Stream.concat(Stream.of(candidate), candidate.getAllRawInterfaces().stream())
                        .filter(kind -> kind.getPackageName().startsWith("laconic"))
                        .map(JavaClass::getSimpleName)
                        .anyMatch(name -> name.endsWith("Message"));
    }

    private static JavaClass topLevel(JavaClass nested) {
        return nested.getEnclosingClass().map(ArchitectureTest::topLevel).orElse(nested);
    }

    private static String[] with(String[] layers, String... more) {
        return Stream.concat(Stream.of(layers), Stream.of(more)).toArray(String[]::new);
    }

    private static String[] packages(String... layers) {
        return Stream.of(layers).map(layer -> "laconic." + layer + "..").toArray(String[]::new);
    }
}
