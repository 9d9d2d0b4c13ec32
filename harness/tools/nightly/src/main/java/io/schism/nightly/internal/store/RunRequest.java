package io.schism.nightly.internal.store;

import io.schism.base.spi.secret.Secrets;
import io.schism.results.spi.report.PathAliases;
import io.schism.results.spi.result.TestTarget;
import io.schism.results.spi.spec.TestSpec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a campaign has asked of a {@link CampaignRun}. Immutable.
 *
 * @param target the system and environment under test: {@code etcd 3.4.23, local}
 * @param workload the workload name, or {@value CampaignRun#EXPLORE}
 * @param faults the requested faults, in {@code --faults} syntax
 * @param arguments the command line that repeats the run, starting at the subcommand; untrusted, so never execute it
 * @param plugin the value of {@code --plugin} among those arguments, or an empty string; equally untrusted
 * @param test the test that those arguments describe; equally untrusted
 * @param tested the parts of the target; null in the records of early builds
 */
public record RunRequest(
        String target,
        String workload,
        List<String> faults,
        List<String> arguments,
        String plugin,
        TestSpec test,
        @Nullable Tested tested) {
    /** The parts of a {@link TestTarget} besides its name. */
    public record Tested(String system, String software, boolean inLockStep) {}

    /** Creates a request whose target is known only by its name. */
    public RunRequest(
            String target, String workload, List<String> faults, List<String> arguments, String plugin, TestSpec test) {
        this(target, workload, faults, arguments, plugin, test, null);
    }

    public RunRequest {
        target = Secrets.anonymize(target);
        faults = List.copyOf(faults);
        arguments = List.copyOf(arguments);
    }

    RunRequest with(PathAliases paths) {
        return new RunRequest(
                target,
                workload,
                faults,
                arguments.stream().map(paths::apply).toList(),
                paths.apply(plugin),
                paths.apply(test),
                tested);
    }

    RunRequest withTarget(String other) {
        return new RunRequest(other, workload, faults, arguments, plugin, test, tested);
    }

    RunRequest with(Tested parts) {
        return new RunRequest(target, workload, faults, arguments, plugin, test, parts);
    }
}
