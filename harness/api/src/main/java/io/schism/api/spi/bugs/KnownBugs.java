package io.schism.api.spi.bugs;

import io.schism.api.system.DatabaseProvider;
import io.schism.checkers.Evidence;
import io.schism.checkers.UsageException;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RecordedCall;
import io.schism.results.spi.run.RunRecord;
import io.schism.results.spi.spec.KnownBug;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * What the known bugs of a system need beyond data. The bugs themselves are {@linkplain #listedBy listed in a
 * resource}, so most {@link DatabaseProvider}s do not implement this interface. Implementations must be stateless.
 */
public interface KnownBugs {
    /** The key of a system's description that says whether its build is a {@value #RELEASE} or {@value #CUSTOM}. */
    String BUILD = "build";

    /** A build that is known to be unmodified. A known bug excuses no other. */
    String RELEASE = "release";

    /** Any other build. */
    String CUSTOM = "custom";

    /** Returns whether a system's description is that of a {@value #RELEASE}. One that does not say so is not. */
    static boolean isRelease(Map<String, String> description) {
        return RELEASE.equals(description.get(BUILD));
    }

    /** Returns the name of another system whose list of bugs applies to this one; empty by default. */
    default Optional<String> sharedList() {
        return Optional.empty();
    }

    /** Returns the conditions that data cannot express, by the names that entries give as {@code matcher}. */
    default Map<String, Predicate<Violation>> matchers() {
        return Map.of();
    }

    /**
     * Returns the weaker guarantee of an entry that permits stale reads; empty for other entries. The entry explains
     * the violations of any checker that disappear under that guarantee.
     *
     * @return for a run and one of its reads, the earliest time whose state the read may return, in nanoseconds
     */
    default Optional<Function<RunRecord, ToLongFunction<RecordedCall>>> weakReads(KnownBug bug) {
        return Optional.empty();
    }

    /**
     * Returns the cause of a violation that only knowledge of this system reveals, such as how it expires leases. If
     * this is empty, as by default, the rules for all systems apply.
     */
    default Optional<Cause> causeOf(RunRecord run, Evidence evidence) {
        return Optional.empty();
    }

    /** Returns the provider's implementation, or one with the defaults. */
    static KnownBugs of(DatabaseProvider provider) {
        return provider instanceof KnownBugs bugs ? bugs : new KnownBugs() {};
    }

    /**
     * Reads the bugs of a system from the resource {@code META-INF/schism/bugs/SYSTEM.yaml}, which has the format of a
     * baseline. Their ids must be unique among all systems. A reproducer that names a test file is replaced by its
     * content.
     *
     * @throws UsageException if the resource is malformed
     */
    static List<KnownBug> listedBy(DatabaseProvider provider) {
        return BugLists.of(provider);
    }

    /**
     * Reads the bugs of the Raft library that a product uses, without their reproducers. Empty if the library's module
     * is not on the class path.
     */
    static List<KnownBug> listedFor(String library, DatabaseProvider product) {
        return BugLists.ofLibrary(library, product);
    }

    /** Reads a file in a system's {@code META-INF/schism/bugs}; empty if it does not exist. */
    static Optional<String> resource(DatabaseProvider provider, String name) {
        try (InputStream in = provider.getClass().getResourceAsStream("/META-INF/schism/bugs/" + name)) {
            return in == null ? Optional.empty() : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
