package io.schism.nightly.internal.plan;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.application.ApplicationProvider;
import io.schism.api.system.Binaries;
import io.schism.api.system.DatabaseProvider;
import io.schism.api.system.SystemOptions;
import io.schism.base.InputException;
import io.schism.base.spi.file.KnownDigests;
import io.schism.base.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.core.spi.plugin.Plugins;
import io.schism.nightly.internal.assess.Upgrade;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import io.schism.results.spi.store.RunDirectory;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The build that a target tests and the reference that it is compared with, as they were when the campaign was planned.
 * Immutable.
 *
 * @param against the value of {@code --binary} or {@code --image} that selects the reference; empty if there is none
 * @param released whether the reference is the release from which the tested build derives
 * @param identical whether the reference is the tested build itself
 * @param problem what keeps the campaign from passing, such as an unavailable default reference; otherwise empty
 * @param upgrade the upgrade between them; null unless the user compares two versions
 */
public record PinnedBuilds(
        Build tested,
        Build reference,
        String against,
        boolean released,
        boolean identical,
        String problem,
        @Nullable Upgrade upgrade) {
    /** The builds of a target that is not probed, or whose programs are in the user's images. */
    public static final PinnedBuilds UNKNOWN = new PinnedBuilds(Build.UNKNOWN, Build.UNKNOWN, "", false, false, "");

    /** The value of {@code --against} with which every failure counts. */
    static final String NO_REFERENCE = "none";

    /** Creates builds between which nothing is upgraded. */
    public PinnedBuilds(
            Build tested, Build reference, String against, boolean released, boolean identical, String problem) {
        this(tested, reference, against, released, identical, problem, null);
    }

    /**
     * One build.
     *
     * @param description its software, version, commit and abbreviated digest
     * @param version the version that it reports, which selects its known bugs; may be empty
     * @param sha256 its digest; empty if the system has none
     */
    public record Build(String description, String version, String sha256) {
        static final Build UNKNOWN = new Build("", "", "");

        /** Returns whether both builds have a digest, and it is the same. */
        boolean isSame(Build other) {
            return !sha256.isEmpty() && sha256.equals(other.sha256);
        }

        /** Throws a {@link ReplacedException} if a run has used another build in place of this one. */
        public void requireUsedBy(RunDirectory run) {
            run.readInfo().map(info -> info.versions().get("sha256")).ifPresent(this::requireDigest);
        }

        /** Throws a {@link ReplacedException} if a digest is that of another build. */
        public void requireDigest(String digest) {
            if (!sha256.isEmpty() && !digest.isEmpty() && !digest.equals(sha256)) {
                throw new ReplacedException(
                        description + " was replaced during the campaign; run it again to test the new build");
            }
        }
    }

    /** Ends a campaign whose further runs would test another build. */
    public static final class ReplacedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ReplacedException(String message) {
            super(message);
        }
    }

    /** Returns the build in the user's image, of which only the version is known, and only once it is probed. */
    static PinnedBuilds ofImage(String system, String version) {
        return version.isEmpty()
                ? UNKNOWN
                : new PinnedBuilds(new Build(system + " " + version, version, ""), Build.UNKNOWN, "", false, false, "");
    }

    /**
     * Identifies the builds of a target. This executes the programs that it names.
     *
     * @throws UsageException if the user has named a reference that cannot be used
     */
    static PinnedBuilds of(Plugins plugins, TestSpec target) {
        Optional<String> named = target.find(TestKey.AGAINST);
        boolean declined = named.equals(Optional.of(NO_REFERENCE));
        if (target.has(TestKey.COMPOSE) || target.has(TestKey.IMAGE)) {
            return UNKNOWN;
        }
        DatabaseProvider system = plugins.system(target.get(TestKey.SYSTEM));
        Optional<String> program = target.find(TestKey.BINARY);
        ProbedBuild tested = ProbedBuild.of(system, program, target.get(TestKey.SET));
        if (system instanceof ApplicationProvider) {
            // Another build of the library would run the same application, whose failures would then all be old.
            if (named.isPresent() && !declined) {
                throw new UsageException("--against compares builds of a library, but " + system.name()
                        + " is an application; remove it");
            }
            return new PinnedBuilds(tested.build(), Build.UNKNOWN, "", false, false, "");
        }
        Optional<String> release = Binaries.of(system).releaseOf(program);
        // The user's hosts are under test too, and a reference on them would share their faults.
        Optional<String> against = target.has(TestKey.HOSTS) ? named : named.or(() -> release);
        if (declined || against.isEmpty()) {
            return new PinnedBuilds(tested.build(), Build.UNKNOWN, "", false, false, "");
        }
        try {
            ProbedBuild reference = ProbedBuild.of(system, against, Map.of());
            boolean released = release.isPresent() && selects(system, release, reference.build());
            return new PinnedBuilds(
                    tested.build(), reference.build(), against.get(), released, tested.isSame(reference), "");
        } catch (InputException | EnvironmentException e) {
            if (named.isPresent()) {
                throw new UsageException("--against (" + named.get() + ") cannot be used: " + e.getMessage(), e);
            }
            return new PinnedBuilds(
                    tested.build(),
                    Build.UNKNOWN,
                    "",
                    false,
                    false,
                    "the default of --against is missing: " + e.getMessage());
        }
    }

    /**
     * What executing a program shows.
     *
     * @param executable the file that starts the build; empty if the system has a digest of the whole build. Equal
     *     digests of two such files prove nothing, because each copy of a launcher can start the code beside it.
     */
    private record ProbedBuild(Build build, Optional<Path> executable) {
        static ProbedBuild of(DatabaseProvider system, Optional<String> program, Map<String, String> settings) {
            Binaries binaries = Binaries.of(system);
            program.flatMap(binaries::unsupportedReason).ifPresent(reason -> {
                throw new UsageException(reason);
            });
            Map<String, String> facts =
                    system.create(SystemOptions.local(settings, program)).description();
            Optional<String> file = Optional.ofNullable(facts.get("binary")).or(() -> program);
            String digest = Optional.ofNullable(facts.get("sha256"))
                    .or(() -> file.flatMap(KnownDigests::ofProgram))
                    .orElse("");
            String software =
                    (facts.getOrDefault("software", system.name()) + " " + facts.getOrDefault("version", "")).strip();
            String commit =
                    binaries.commitOf(program).map(id -> "commit " + id + ", ").orElse("");
            Build build = new Build(
                    digest.isEmpty() ? software : "%s (%ssha256 %.12s)".formatted(software, commit, digest),
                    facts.getOrDefault("version", ""),
                    digest);
            return new ProbedBuild(
                    build,
                    file.filter(name -> !facts.containsKey("sha256"))
                            .flatMap(SearchPath::resolve)
                            .map(path -> path.toAbsolutePath().normalize()));
        }

        boolean isSame(ProbedBuild other) {
            return build.isSame(other.build) && executable.equals(other.executable);
        }
    }

    private static boolean selects(DatabaseProvider system, Optional<String> program, Build build) {
        try {
            return ProbedBuild.of(system, program, Map.of()).build().isSame(build);
        } catch (InputException | EnvironmentException missing) {
            return false;
        }
    }

    /** Returns whether some runs rehearse the upgrade. */
    public boolean rehearses() {
        return upgrade != null && upgrade.noUpgrade().isEmpty();
    }

    /** Returns the build on which a rehearsal starts. */
    public Build older() {
        return testsNewer() ? reference : tested;
    }

    /** Returns whether an upgrade leads from the reference to the tested build. */
    boolean testsNewer() {
        return upgrade != null && upgrade.start().equals(against);
    }

    /** Returns the builds that {@code --list} assumes, which runs neither of them. */
    static PinnedBuilds assumed(Upgrade upgrade) {
        return new PinnedBuilds(Build.UNKNOWN, Build.UNKNOWN, "", false, false, "", upgrade);
    }

    public boolean hasReference() {
        return !against.isEmpty();
    }

    /** Returns whether the builds are known, and are not the same as the others. */
    boolean differFrom(PinnedBuilds others) {
        return !tested.equals(Build.UNKNOWN) && !others.tested.equals(Build.UNKNOWN) && !equals(others);
    }
}
